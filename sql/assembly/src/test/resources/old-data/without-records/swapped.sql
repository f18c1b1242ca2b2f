-- cluster version 5

CREATE TABLE t (id int PRIMARY KEY, owner int, n int, note text)

INSERT INTO t VALUES (1, 1, 1), (2, 2, 2)

CREATE OR REPLACE FUNCTION f(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN n;END'

ALTER TABLE t ADD tag numeric

UPDATE t SET tag = id

CREATE INDEX ON t (tag, f(n))

CREATE OR REPLACE FUNCTION f(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN n + 20;END'

UPDATE t SET tag = 3 - tag
