-- One request a line, for PostgreSQL and Quorate alike.
CREATE TYPE mood AS ENUM ('sad', 'glad'); CREATE DOMAIN code AS varchar(5); CREATE TYPE pair AS (a int, b text); CREATE SCHEMA other
CREATE TABLE plain (id int PRIMARY KEY, n numeric(8, 2), at timestamptz, tags text[], j jsonb, b bytea, c char(3), u uuid, f float8, i interval)
CREATE TABLE typed (id serial PRIMARY KEY, m mood, ms mood[], c code, p pair, twice int GENERATED ALWAYS AS (id * 2) STORED)
CREATE TABLE whole (a int, b text); ALTER TABLE whole REPLICA IDENTITY FULL
CREATE TABLE keyed (id int PRIMARY KEY, name text NOT NULL UNIQUE, v int); ALTER TABLE keyed REPLICA IDENTITY USING INDEX keyed_name_key
CREATE TABLE child (id int PRIMARY KEY, parent int REFERENCES keyed ON DELETE CASCADE)
CREATE TABLE parted (id int PRIMARY KEY, v text) PARTITION BY RANGE (id); CREATE TABLE low PARTITION OF parted FOR VALUES FROM (0) TO (10)
CREATE TABLE high (v text, id int NOT NULL); ALTER TABLE parted ATTACH PARTITION high FOR VALUES FROM (10) TO (20)
CREATE TABLE other.audit (what text)
CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO other.audit VALUES (tg_op); RETURN NULL; END'
CREATE TRIGGER audit AFTER INSERT OR DELETE ON whole FOR EACH ROW EXECUTE FUNCTION audit()
CREATE PUBLICATION everything FOR ALL TABLES; CREATE PUBLICATION plain FOR TABLE plain; CREATE PUBLICATION of_schema FOR TABLES IN SCHEMA other
CREATE PUBLICATION filtered FOR TABLE plain (id, n) WHERE (id % 2 = 0), whole WHERE (b LIKE 'x%' OR a > 5)
CREATE PUBLICATION roots FOR TABLE parted WHERE (id <> 3) WITH (publish_via_partition_root)
CREATE PUBLICATION inserts FOR TABLE whole, parted WITH (publish = 'insert')
SELECT pg_create_logical_replication_slot('compared', 'pgoutput')

INSERT INTO plain VALUES (1, 1.5, '2030-01-02 03:04:05+02', '{a,NULL,"b c"}', '{"a": [1]}', '\x00ff', 'c', 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11', 0.1, '1 day'), (2, 2, NULL, '{}', 'null', '', '', NULL, 'NaN', NULL)
UPDATE plain SET n = n + 1
UPDATE plain SET id = 4 WHERE id = 1
UPDATE plain SET id = 7 WHERE id = 2
INSERT INTO plain (id) VALUES (4), (6) ON CONFLICT (id) DO UPDATE SET c = 'new'
DELETE FROM plain WHERE id = 6
INSERT INTO typed (m, ms, c, p) VALUES ('glad', '{sad,glad}', 'abc', (1, 'x y')), (NULL, NULL, NULL, NULL)
ALTER TYPE mood RENAME VALUE 'glad' TO 'happy'
UPDATE typed SET c = 'd' WHERE id = 1
INSERT INTO whole VALUES (1, 'x'), (2, 'y'), (6, NULL)
UPDATE whole SET b = 'xy' WHERE a = 2
UPDATE whole SET b = 'z' WHERE a = 1
DELETE FROM whole WHERE a = 6
INSERT INTO keyed VALUES (1, 'one', 0), (2, 'two', 0); INSERT INTO child VALUES (1, 1)
UPDATE keyed SET id = 3 WHERE id = 2
UPDATE keyed SET name = 'three' WHERE id = 3
DELETE FROM keyed WHERE id = 1
MERGE INTO keyed USING (VALUES (3)) v (id) ON keyed.id = v.id WHEN MATCHED THEN UPDATE SET v = 9
INSERT INTO parted VALUES (1, 'a'), (11, 'b'), (3, 'hidden')
UPDATE parted SET id = 12 WHERE id = 1
UPDATE high SET v = 'c' WHERE id = 11
TRUNCATE low
TRUNCATE parted
TRUNCATE keyed, typed RESTART IDENTITY CASCADE
BEGIN; INSERT INTO whole VALUES (7, 'kept'); SAVEPOINT s; INSERT INTO whole VALUES (8, 'gone'); ROLLBACK TO s; INSERT INTO whole VALUES (9, 'kept'); COMMIT
BEGIN; INSERT INTO whole VALUES (10, 'gone'); ROLLBACK
DO 'BEGIN INSERT INTO whole VALUES (11, NULL); BEGIN INSERT INTO whole VALUES (12, NULL); PERFORM 1 / 0; EXCEPTION WHEN division_by_zero THEN NULL; END; END'
WITH gone AS (DELETE FROM plain WHERE id = 7 RETURNING id) INSERT INTO other.audit SELECT id FROM gone
BEGIN; INSERT INTO keyed VALUES (5, 'five', 5); ALTER TABLE keyed DROP v, ADD w text DEFAULT 'w'; ALTER TABLE keyed ALTER id TYPE bigint; UPDATE keyed SET w = 'x'; COMMIT
ALTER TABLE whole RENAME b TO label; INSERT INTO whole VALUES (0, 'x renamed')
CREATE TABLE other.made AS SELECT generate_series(1, 2) AS n
BEGIN; CREATE TABLE other.brief (n int); INSERT INTO other.brief VALUES (1); DROP TABLE other.brief; COMMIT
CREATE TEMPORARY TABLE scratch AS SELECT 1 AS n; CREATE MATERIALIZED VIEW kept AS SELECT 1 AS n
ALTER PUBLICATION plain ADD TABLE child; INSERT INTO child VALUES (2, 5)
INSERT INTO other.audit SELECT repeat(md5(n::text), 30) FROM generate_series(1, 200) n
DELETE FROM whole WHERE a = 9
CREATE DOMAIN padded AS char(4); CREATE DOMAIN amount AS numeric(8, 2)
CREATE TABLE wide (id int PRIMARY KEY, p padded, a amount, r int4range, i inet, m money, b bit(3), v tsvector, t timetz, d date, g int[][], j json, c regclass); ALTER TABLE wide REPLICA IDENTITY FULL
INSERT INTO wide VALUES (1, 'a', 2, '[1,5]', '10.0.0.1/8', 3.5, '101', 'a:1 b', '01:02+03', 'infinity', '[0:1][1:1]={{1},{2}}', '{ "a" : 1 }', 'pg_class')
UPDATE wide SET a = 3
DELETE FROM wide
CREATE TABLE base (id int PRIMARY KEY, v text); CREATE TABLE heir (extra int, PRIMARY KEY (id)) INHERITS (base); INSERT INTO heir VALUES (1, 'a', 2)
UPDATE base SET v = 'b'
TRUNCATE base

-- Messages.
CREATE TABLE outbox (id int PRIMARY KEY)
BEGIN; SELECT pg_logical_emit_message(true, 'undone', 'a'), pg_logical_emit_message(false, 'kept', 'b'); ROLLBACK
BEGIN; INSERT INTO outbox VALUES (1); SELECT pg_logical_emit_message(true, 'ü', 'é'), pg_logical_emit_message(false, 'first', ''); INSERT INTO outbox VALUES (2); COMMIT
BEGIN; SAVEPOINT s; SELECT pg_logical_emit_message(true, 'undone', 'c'); ROLLBACK TO s; COMMIT
SELECT pg_logical_emit_message(true, '', '\x00ff'::bytea), pg_logical_emit_message(true, 'null', NULL::text)
