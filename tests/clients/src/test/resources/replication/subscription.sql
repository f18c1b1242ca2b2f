-- On both sides.
CREATE TYPE mood AS ENUM ('low', 'high'); CREATE DOMAIN positive AS int NOT NULL CHECK (VALUE > 0)
CREATE FUNCTION one() RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN 1; END'
CREATE TABLE plain (k int PRIMARY KEY, n positive DEFAULT one(), big text, twice int GENERATED ALWAYS AS (n * 2) STORED, id int GENERATED ALWAYS AS IDENTITY)
CREATE INDEX ON plain ((n + k))
CREATE TABLE child (k int PRIMARY KEY, parent int REFERENCES plain ON DELETE CASCADE, place int UNIQUE DEFERRABLE)
CREATE TABLE grandchild (k int PRIMARY KEY REFERENCES child ON DELETE CASCADE)
CREATE TABLE "Key ""less" (a numeric, j json, f float8, i interval, t timestamptz, b bytea, m mood[], c char(3), cash money); ALTER TABLE "Key ""less" REPLICA IDENTITY FULL
CREATE TABLE indexed (a text NOT NULL, b int NOT NULL, v int); CREATE UNIQUE INDEX ab ON indexed (b DESC, a); ALTER TABLE indexed REPLICA IDENTITY USING INDEX ab
CREATE TABLE bag (a int, b int); CREATE INDEX ON bag (a); ALTER TABLE bag REPLICA IDENTITY FULL
CREATE TABLE heir () INHERITS (bag); ALTER TABLE heir REPLICA IDENTITY FULL
CREATE TABLE filtered (k int PRIMARY KEY, v text, hidden text)
CREATE TABLE tree (k int PRIMARY KEY, v text) PARTITION BY RANGE (k); CREATE TABLE rest (v text, k int NOT NULL); ALTER TABLE tree ATTACH PARTITION rest DEFAULT
CREATE TABLE seat (k int PRIMARY KEY INITIALLY DEFERRED, v int); ALTER TABLE seat REPLICA IDENTITY FULL
CREATE TABLE later (k int)
----
-- On the publisher.
CREATE TABLE reordered (k int PRIMARY KEY, v varchar(9)); INSERT INTO reordered VALUES (1, 'a'), (2, 'b')
CREATE TABLE login (name text PRIMARY KEY, v int); INSERT INTO login VALUES ('Ada', 1), ('Bob', 1)
CREATE TABLE low PARTITION OF tree FOR VALUES FROM (0) TO (10)
INSERT INTO plain (k) SELECT generate_series(1, 2000); INSERT INTO child SELECT k, k, k FROM plain WHERE k < 9; INSERT INTO grandchild SELECT k FROM child
UPDATE plain SET big = (SELECT string_agg(md5(g::text), '') FROM generate_series(1, 900) g) WHERE k = 1
INSERT INTO "Key ""less" SELECT a, '{"a":  1}', 0.1::float8 + 0.2, '-1 day 2 hours', '2020-01-01 00:00+03', '\x00ff', '{low,NULL}', 'é', 1.5 FROM unnest('{1.0,1.00,1.00,NULL}'::numeric[]) a
INSERT INTO indexed SELECT E'a\t\\', g, g FROM generate_series(1, 9) g
INSERT INTO bag VALUES (1, 1), (1, 1), (1, 2), (NULL, 3); INSERT INTO heir VALUES (1, 1)
INSERT INTO filtered SELECT g, 'v', 'h' FROM generate_series(1, 9) g; INSERT INTO tree SELECT generate_series(1, 20), 'v'; INSERT INTO later VALUES (1)
INSERT INTO seat VALUES (1, 1), (2, 2)
CREATE PUBLICATION p FOR TABLE plain, seat, child, grandchild, "Key ""less", indexed, bag, login, reordered, tree, filtered (k, v) WHERE (k > 7) WITH (publish_via_partition_root)
CREATE PUBLICATION "it's" FOR TABLE rest, filtered (k, v) WHERE (k IN (6, 7))
CREATE PUBLICATION later FOR TABLE later; ALTER TABLE later ADD g int GENERATED ALWAYS AS (k + 1) STORED
DO 'BEGIN ALTER PUBLICATION later SET (publish_generated_columns = stored); EXCEPTION WHEN syntax_error THEN ALTER TABLE later ALTER g DROP EXPRESSION; END'
----
-- On the subscriber.
ALTER TABLE later ADD g int
CREATE TABLE reordered (own serial, v text, k bigint PRIMARY KEY)
CREATE COLLATION anycase (provider = icu, locale = 'und-u-ks-level2', deterministic = false); CREATE TABLE login (name text COLLATE anycase PRIMARY KEY, v int)
CREATE TABLE middle PARTITION OF tree FOR VALUES FROM (5) TO (15)
----
-- The changes.
UPDATE plain SET n = n + 1
UPDATE plain SET k = -k WHERE k > 1990; DELETE FROM plain WHERE k = 3
INSERT INTO plain (k) SELECT generate_series(10000, 22000); UPDATE plain SET n = 7 WHERE k % 100 = 0
UPDATE login SET v = 2; UPDATE login SET name = upper(name)
UPDATE child SET place = 9 - place
UPDATE seat SET k = 2 WHERE v = 1; UPDATE seat SET v = v * 10; UPDATE seat SET k = 1 WHERE v = 20
UPDATE "Key ""less" SET f = 'NaN' WHERE a::text = '1.00'; DELETE FROM "Key ""less" WHERE a IS NULL
UPDATE indexed SET v = 0; UPDATE indexed SET a = 'b' WHERE b > 4; DELETE FROM indexed WHERE b % 2 = 0
UPDATE bag SET b = b + 1; DELETE FROM ONLY bag WHERE b = 3
UPDATE filtered SET k = 100 WHERE k = 1; UPDATE filtered SET k = 0 WHERE k = 9; UPDATE filtered SET v = 'w'
UPDATE reordered SET v = NULL; INSERT INTO reordered VALUES (3, 'c')
INSERT INTO tree VALUES (99); TRUNCATE tree, heir RESTART IDENTITY; INSERT INTO tree SELECT generate_series(1, 20, 2), 'w'
UPDATE tree SET k = k + 3; DELETE FROM tree WHERE k % 3 = 0
----
-- Equal on both sides.
SELECT count(*), md5(string_agg(p::text, '' ORDER BY k)) FROM plain p
TABLE child
TABLE grandchild
TABLE seat
TABLE "Key ""less"
TABLE indexed
SELECT tableoid::regclass, * FROM bag
SELECT k, v FROM filtered WHERE k > 5
SELECT k, v FROM reordered
TABLE tree
TABLE login
