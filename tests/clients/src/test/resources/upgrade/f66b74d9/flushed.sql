-- Runs first. A full backup and a clean shutdown follow, which flushes it to SST files.
\ir ../0ce4d19f/flushed.sql

ALTER ROLE clerk PASSWORD 'clerk-password' VALID UNTIL '2999-01-01';
ALTER ROLE clerk SET work_mem = '7MB';
CREATE ROLE dump_owner CREATEDB;
CREATE ROLE dump_reader LOGIN PASSWORD 'reader-password';
CREATE ROLE retired LOGIN PASSWORD 'retired-password' VALID UNTIL '2001-01-01';
GRANT pg_monitor TO staff WITH ADMIN OPTION;
ALTER DEFAULT PRIVILEGES IN SCHEMA shop GRANT SELECT ON TABLES TO staff;
CREATE VIEW invoked WITH (security_invoker) AS SELECT id FROM shop.orders;
CREATE VIEW guarded WITH (security_barrier) AS SELECT id FROM shop.orders WHERE id < 3;
GRANT SELECT ON invoked, guarded TO staff;
CREATE VIEW homes AS SELECT id, co, (co).zip, po, ROW(te, id)::address AS made FROM every_type;
CREATE VIEW shapes AS
    WITH RECURSIVE up (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM up WHERE n < 3)
    SELECT DISTINCT ON (n) n, name ~ '^A.*n$' AS matches, g, rank() OVER (ORDER BY n DESC), o.id
    FROM up, ONLY customer c, generate_series(1, 2) g,
        LATERAL (SELECT id FROM shop.orders WHERE customer = c.id ORDER BY id LIMIT 1) o
    ORDER BY n, name, g;
CREATE VIEW fields AS SELECT * FROM json_to_record('{"a": 1, "b": "x"}') AS r (a int, b text);
CREATE TABLE replicated (id int PRIMARY KEY, body text) WITH (replicas = 3);
INSERT INTO replicated VALUES (1, repeat('wide', 20000));
CREATE TABLE dropped AS SELECT generate_series(1, 10) AS id;

CREATE DATABASE sales OWNER dump_owner CONNECTION LIMIT 20;
ALTER DATABASE sales SET statement_timeout = '5min';
COMMENT ON DATABASE sales IS 'a second database';
REVOKE CONNECT ON DATABASE sales FROM PUBLIC;
GRANT CONNECT ON DATABASE sales TO dump_reader;
CREATE DATABASE pattern IS_TEMPLATE true;
\connect pattern
CREATE TABLE item (id serial PRIMARY KEY, name text);
INSERT INTO item (name) VALUES ('from the template');
\connect sales
\ir ../../dump/objects.sql
ALTER TABLE event SPLIT AT RANDOM 2 SEED 1;
ANALYZE customer;
