-- cluster version 3

ALTER SYSTEM SET history_retention = '1h'

CREATE SCHEMA s

CREATE TABLE s.t AS SELECT 7 AS n

CREATE FUNCTION s.f() RETURNS int RETURN (SELECT n FROM s.t)
