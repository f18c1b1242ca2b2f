-- Runs first. A full backup and a clean shutdown follow, which flushes it to SST files.
-- The database sales gets large objects, operators, casts, range types, ltree and xml from dump/objects.sql.
\ir ../0.3.0/flushed.sql

CREATE ROLE keeper;
CREATE ROLE deputy;
COMMENT ON ROLE keeper IS 'maintains tables';
GRANT keeper TO deputy WITH INHERIT TRUE, SET FALSE;
GRANT pg_maintain TO consumer WITH INHERIT FALSE;
ALTER ROLE keeper SET synchronous_commit = off;

CREATE DATABASE english TEMPLATE template0 LOCALE 'en_US.UTF-8' OWNER keeper;
ALTER DATABASE english SET leader_zone = 'east';
\connect english
SET ROLE keeper;
CREATE EXTENSION hstore;
RESET ROLE;

CREATE TABLE word (spelling text PRIMARY KEY);
CREATE INDEX word_prefix ON word (spelling text_pattern_ops);
CREATE INDEX word_letters ON word (length(spelling)) WHERE spelling ~ '^\w+$';
INSERT INTO word VALUES ('Zebra'), ('apple'), ('Éclair'), ('ice cream');
CREATE COLLATION anycase (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
CREATE TABLE login (name text COLLATE anycase PRIMARY KEY);
INSERT INTO login VALUES ('Ada'), ('bob');
CREATE TYPE swedish AS (name text COLLATE "sv-x-icu");
GRANT MAINTAIN ON word TO keeper WITH GRANT OPTION;

-- A value is stored in three ways, by its length. The replaced versions move to the history.
CREATE TABLE wide (id int PRIMARY KEY, revision int, body text);
INSERT INTO wide SELECT n, 0, repeat('w', n) FROM unnest('{10,20,600,4000,5000,20000,30000}'::int[]) n;
UPDATE wide SET revision = 1;
DELETE FROM wide WHERE id = 5000;

CREATE TABLE tenant (id int PRIMARY KEY) WITH (colocation_group = 'shop', leader_zone = 'west');
CREATE TABLE invoice (tenant int REFERENCES tenant, id int, PRIMARY KEY (tenant, id));
CREATE TABLE visit (tenant int PRIMARY KEY REFERENCES tenant) WITH (colocate = off);
ALTER TABLE visit DISABLE TRIGGER ALL;
INSERT INTO tenant VALUES (1), (200);
INSERT INTO invoice VALUES (1, 1), (200, 1);
ALTER TABLE tenant SPLIT AT (100);

CREATE TABLE reading (id int PRIMARY KEY WITH (hash_buckets = 4), level int);
CREATE INDEX reading_level ON reading (level) WITH (hash_buckets = 2);
INSERT INTO reading SELECT n, n * 10 FROM generate_series(1, 20) n;

CREATE VIEW walk AS
    WITH RECURSIVE step (n) AS (SELECT 0 UNION ALL SELECT (n + 1) % 2 FROM step) CYCLE n SET looped USING path
    SELECT * FROM step;
CREATE TABLE source (id int PRIMARY KEY, twice int GENERATED ALWAYS AS (2 * id) STORED);
INSERT INTO source VALUES (1);
CREATE PUBLICATION sources FOR TABLE source WITH (publish_generated_columns = stored);
SELECT FROM pg_create_logical_replication_slot('mirror', 'pgoutput');

-- The subscription runs before it is disabled, so that its progress and a pause of its job are stored.
CREATE DATABASE standby;
\connect standby
CREATE TABLE source (id int PRIMARY KEY, twice int);
\set publisher 'host=127.0.0.1 dbname=english user=quorate port=' :PORT
CREATE SUBSCRIPTION mirror CONNECTION :'publisher' PUBLICATION sources WITH (create_slot = false, disable_on_error);
CREATE PROCEDURE await_row(wanted int) LANGUAGE plpgsql AS $$
BEGIN
    WHILE NOT EXISTS (SELECT FROM source WHERE id = wanted) LOOP COMMIT; PERFORM pg_sleep(0.2); END LOOP;
END $$;
CALL await_row(1);
\connect english
INSERT INTO source VALUES (2);
\connect standby
CALL await_row(2);
SELECT id AS job FROM quorate_internal.jobs WHERE kind = 'subscription' AND status = 'running' \gset
CANCEL JOB :job;
ALTER SUBSCRIPTION mirror DISABLE;
