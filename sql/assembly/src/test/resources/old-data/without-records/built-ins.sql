-- cluster version 5

CREATE TABLE t (id int PRIMARY KEY, owner int, n int, note text)

INSERT INTO t VALUES (1, 1, 1), (2, 2, 2)

CREATE OR REPLACE FUNCTION f(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN n;END'

CREATE INDEX ON t (owner, abs(n)) WHERE note IS NULL
