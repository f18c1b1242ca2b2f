-- cluster version 5

CREATE OR REPLACE FUNCTION f(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN n;END'

SET TimeZone = 'Europe/Berlin';
CREATE FUNCTION hour(t timestamptz) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT extract(hour FROM t)::int';
CREATE TABLE t (at timestamptz CHECK (hour(at) = 9), h int GENERATED ALWAYS AS (hour(at)) STORED, ends timestamptz CHECK (ends > now() + interval '1 second'));
CREATE INDEX by_hour ON t (hour(at));
CREATE INDEX failing ON t (f(h));
INSERT INTO t (at, ends) VALUES ('2020-01-01 09:00', now() + interval '2 seconds');
CREATE OR REPLACE FUNCTION f(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN n / 0;END'
