-- cluster version 5

CREATE OR REPLACE FUNCTION f(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN n;END'

CREATE SCHEMA app;
SET app.key = 'k';
SET default_text_search_config = simple;
SET search_path = app;
CREATE FUNCTION keyed(t text) RETURNS text IMMUTABLE RETURN current_setting('app.key', true) || t;
CREATE FUNCTION words(t text) RETURNS tsvector IMMUTABLE LANGUAGE sql AS 'SELECT to_tsvector(t)';
CREATE FUNCTION stamp(t text) RETURNS timestamptz IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN now();END';
CREATE FUNCTION f(n int) RETURNS int IMMUTABLE RETURN -n;
CREATE FUNCTION outer_f(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN f(n);END';
CREATE TABLE t (n int, s text, at timestamptz GENERATED ALWAYS AS (stamp(s)) STORED);
CREATE UNIQUE INDEX ON t (keyed(s));
CREATE INDEX ON t USING gin (words(s));
CREATE INDEX ON t (outer_f(n));
INSERT INTO t VALUES (1, 'the cats')
