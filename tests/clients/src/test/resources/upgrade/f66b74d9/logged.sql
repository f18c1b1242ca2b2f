-- Runs after a restart. An incremental backup follows and the process is killed, so the data directory has these
-- changes only in the Raft log.
SET TimeZone = 'UTC';
INSERT INTO customer (name) VALUES ('Cy');
UPDATE shop.orders SET price = 0 WHERE id IN (5, 20, 35);
DELETE FROM shop.orders WHERE id = 40;
CREATE TABLE note (body text);
INSERT INTO note VALUES ('only in the log');
CREATE INDEX CONCURRENTLY orders_quantity ON shop.orders (quantity DESC);
DROP TABLE dropped;
CREATE TABLE diary_happy (m mood, note text);
INSERT INTO diary_happy VALUES ('happy', 'attached');
ALTER TABLE diary ATTACH PARTITION diary_happy FOR VALUES IN ('happy');
NOTIFY news, 'stored';
CREATE DATABASE copied TEMPLATE pattern;
CREATE DATABASE gone;
DROP DATABASE gone;

\connect sales
BEGIN;
CREATE TABLE loaded (id int PRIMARY KEY, name text UNIQUE);
COPY loaded FROM STDIN;
1	one
2	two
\.
COMMIT;
ALTER TABLE point2 RENAME y TO height;
