-- Runs first. A full backup and a clean shutdown follow, which flushes it to SST files.
CREATE ROLE dump_auditor BYPASSRLS;
\ir ../f66b74d9/flushed.sql

ALTER SYSTEM SET history_retention = '20min';
CREATE ROLE consumer LOGIN REPLICATION;
ALTER ROLE consumer SET max_slot_keep_time = '2d';

CREATE DATABASE routines;
\connect routines
CREATE EXTENSION citext;
CREATE EXTENSION pg_stat_statements;
CREATE SCHEMA lib;
CREATE TYPE lib.size AS ENUM ('small', 'large');
CREATE SEQUENCE lib.serial_no;
CREATE FUNCTION lib.twice(n int) RETURNS int IMMUTABLE RETURN 2 * n;
SET search_path = lib, public;
CREATE FUNCTION folded(text) RETURNS text IMMUTABLE BEGIN ATOMIC SELECT lower($1); END;
CREATE FUNCTION next_no() RETURNS bigint RETURN nextval('serial_no');
CREATE FUNCTION size_of(n int) RETURNS size IMMUTABLE RETURN CASE WHEN twice(n) > 4 THEN 'large'::size ELSE 'small' END;
CREATE TABLE public.part (
    id int PRIMARY KEY CHECK (twice(id) < 100), name text, no bigint DEFAULT next_no(),
    doubled int GENERATED ALWAYS AS (twice(id)) STORED, maker citext UNIQUE, language regconfig DEFAULT 'german');
CREATE UNIQUE INDEX part_folded ON part (folded(name));
CREATE INDEX part_twice ON part (twice(id)) WHERE size_of(id) = 'large';
CREATE FUNCTION part_count() RETURNS bigint STABLE RETURN (SELECT count(*) FROM part);
CREATE FUNCTION parts_from(low int) RETURNS TABLE (id int, name text) STABLE
    BEGIN ATOMIC SELECT p.id, p.name FROM part p WHERE p.id >= low; END;
CREATE FUNCTION remove_part(wanted int) RETURNS bigint
    BEGIN ATOMIC DELETE FROM part WHERE id = wanted; SELECT count(*) FROM part; END;
CREATE PROCEDURE put_part(new_id int, new_name text)
    BEGIN ATOMIC INSERT INTO part VALUES (new_id, new_name) ON CONFLICT (id) DO UPDATE SET name = excluded.name; END;
CREATE VIEW public.sized AS SELECT id, folded(name), size_of(id), part_count() FROM parts_from(2);
RESET search_path;
INSERT INTO part (id, name, maker) VALUES (1, 'Bolt', 'Acme'), (2, 'Nut', NULL), (3, 'Gear', 'Zenith');

CREATE TABLE stock (id int PRIMARY KEY, amount int, remark text);
ALTER TABLE stock REPLICA IDENTITY FULL;
CREATE PUBLICATION stocks FOR TABLE stock;
CREATE PUBLICATION some_parts FOR TABLE part (id, name) WHERE (id > 1) WITH (publish = 'insert');
SET max_slot_keep_time = '30d';
SELECT FROM pg_create_logical_replication_slot('warehouse', 'pgoutput');
INSERT INTO stock VALUES (1, 10, 'flushed'), (2, 20, NULL);
