-- cluster version 5

CREATE DATABASE held TEMPLATE template0 LOCALE 'C.UTF-8'

CREATE COLLATION held (locale = 'C.UTF-8')
