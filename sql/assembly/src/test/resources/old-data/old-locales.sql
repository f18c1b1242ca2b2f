-- cluster version 4

CREATE DATABASE older LOCALE 'en_US.UTF-8'

CREATE DATABASE older_icu LOCALE_PROVIDER icu ICU_LOCALE 'en'

CREATE COLLATION older (locale = 'en_US.UTF-8')
