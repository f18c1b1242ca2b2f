-- Runs after a restart. The process is then killed, so these changes are only in the Raft log.
SET TimeZone = 'UTC';
INSERT INTO customer (name) VALUES ('Cy');
UPDATE shop.orders SET price = 0 WHERE id IN (5, 20, 35);
DELETE FROM shop.orders WHERE id = 40;
CREATE TABLE note (body text);
INSERT INTO note VALUES ('only in the log');

-- This release evaluates the predicate in the writer's time zone, so row 2 gets no index entry.
CREATE TABLE booking (id int PRIMARY KEY, at timestamptz);
CREATE INDEX booking_recent ON booking (at) WHERE at >= '2024-01-01';
INSERT INTO booking VALUES (1, '2024-01-01 03:00+00');
SET TimeZone = 'America/New_York';
INSERT INTO booking VALUES (2, '2024-01-01 02:00+00');

-- In the same way, this unique index lets in duplicates.
CREATE TABLE slot (id int PRIMARY KEY, at timestamptz, made timestamptz DEFAULT 'now');
CREATE UNIQUE INDEX ON slot (at) WHERE at >= '2024-01-01';
INSERT INTO slot VALUES (1, '2024-01-01 02:00+00'), (2, '2024-01-01 02:00+00');

-- The rename breaks the view and the default, which this release stores as text.
CREATE TYPE light AS ENUM ('on', 'off');
CREATE TABLE lamp (id int PRIMARY KEY, state light DEFAULT 'on');
INSERT INTO lamp VALUES (1);
CREATE VIEW lit AS SELECT id FROM lamp WHERE state = 'on';
ALTER TYPE light RENAME VALUE 'on' TO 'bright';
