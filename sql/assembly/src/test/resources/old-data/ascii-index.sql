-- cluster version 3

CREATE TABLE t (id int PRIMARY KEY, s text COLLATE "en-x-icu")

INSERT INTO t VALUES (1, 'é b')

CREATE UNIQUE INDEX words ON t (regexp_replace(s, '\W', '', 'g'))
