-- Runs first. The clean shutdown that follows flushes it to SST files.
SET TimeZone = 'UTC';
CREATE SCHEMA shop;
CREATE TYPE mood AS ENUM ('sad', 'happy');
ALTER TYPE mood ADD VALUE 'calm' BEFORE 'happy';
CREATE TYPE address AS (street text, gone int, zip int);
ALTER TYPE address DROP ATTRIBUTE gone;
CREATE DOMAIN positive AS int DEFAULT 1 NOT NULL CHECK (VALUE > 0);
CREATE DOMAIN recent AS timestamptz CHECK (VALUE >= '2024-01-01');

CREATE TABLE every_type (
    id int PRIMARY KEY, bo bool, i2 int2, i8 int8, f4 float4, f8 float8, nu numeric(12, 3), mo money,
    te text, vc varchar(9), bp char(3), na name, ch "char", bt bytea, da date, ti time, tz timetz,
    ts timestamp, tt timestamptz, iv interval, uu uuid, js json, jb jsonb, jp jsonpath, bi bit(3),
    vb varbit, ie inet, ci cidr, m6 macaddr, m8 macaddr8, oi oid, ls pg_lsn, xi xid8, rc regclass,
    r4 int4range, r8 int8range, rn numrange, rd daterange, rs tsrange, rt tstzrange,
    mr int4multirange, ia int[], ta text[], en mood, ea mood[], co address, po positive, re recent);
INSERT INTO every_type VALUES (
    1, true, -2, 9000000000, 1.5, -2.25, 12345.678, 12.34, 'grüße', 'varchar', 'ab', 'name', 'c',
    '\x00ff', '2024-02-29', '12:34:56.789', '12:00+02', '2024-01-02 03:04:05', '2024-01-02 03:04:05+00',
    '1 mon 2 days 03:00', 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11', '{"b": 1,  "a": 2}', '{"a": [1, null]}',
    '$.a[0]', B'101', B'10011', '10.0.0.1/8', '2001:db8::/32', '08:00:2b:01:02:03',
    '08:00:2b:01:02:03:04:05', 7, '16/B374D848', '42', 'every_type', '[1,5)', '(,9]', '[1.5,2.5]',
    '[2024-01-01,2024-02-01)', 'empty', '[2024-01-01,)', '{[1,3),[5,7)}', '{{1,2},{3,NULL}}',
    '{a,"b c"}', 'calm', '{sad,happy}', ROW('Main', 12345), 5, '2024-06-01');
INSERT INTO every_type (id) VALUES (2);
CREATE INDEX every_number ON every_type (bo, i2, i8, f4, f8, nu, mo, oi, ls, xi);
CREATE INDEX every_string ON every_type (te, vc, bp, na, ch, bt, uu, jb, bi, vb);
CREATE INDEX every_time ON every_type (da, ti, tz, ts, tt, iv);
CREATE INDEX every_other ON every_type (ie, ci, m6, m8, r4, rn, rt, mr, ia, ta, en);

CREATE TABLE customer (
    id serial PRIMARY KEY, name text NOT NULL CHECK (name <> ''), dropped int, email text UNIQUE,
    mood mood DEFAULT 'calm', since timestamptz DEFAULT '2024-01-01' CHECK (since >= '2024-01-01'),
    due date DEFAULT '01/02/2024', shout text GENERATED ALWAYS AS (upper(name)) STORED);
INSERT INTO customer (name, email, mood) VALUES ('Ann', 'a@example.com', 'happy'), ('Bob', NULL, 'sad');
ALTER TABLE customer DROP dropped;
ALTER TABLE customer ADD level int NOT NULL DEFAULT 3;
CREATE UNIQUE INDEX customer_lower ON customer (lower(name));
CREATE INDEX customer_happy ON customer (name) WHERE mood = 'happy';
CREATE INDEX customer_order ON customer (level DESC, email NULLS FIRST) INCLUDE (name);

SET search_path = shop, public;
CREATE SEQUENCE invoice_no START 1000 INCREMENT 10;
CREATE TABLE orders (
    id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    customer int REFERENCES customer ON DELETE CASCADE DEFERRABLE, invoice int DEFAULT nextval('invoice_no'),
    quantity positive, price numeric(8, 2), UNIQUE (invoice) DEFERRABLE INITIALLY DEFERRED);
INSERT INTO orders (customer, quantity, price) SELECT 1 + i % 2, i, i * 1.25 FROM generate_series(1, 40) i;
ALTER TABLE orders SPLIT AT (10);
ALTER TABLE orders SPLIT AT (30);
CREATE VIEW totals AS
    SELECT name, sum(quantity * price) AS total FROM customer c JOIN orders ON customer = c.id GROUP BY name;
RESET search_path;

CREATE VIEW happy AS SELECT * FROM customer WHERE mood = 'happy' WITH CHECK OPTION;
CREATE VIEW best (who) AS SELECT name FROM shop.totals ORDER BY total DESC LIMIT 1;
CREATE MATERIALIZED VIEW moods AS SELECT mood, count(*) FROM customer GROUP BY mood;
CREATE UNIQUE INDEX ON moods (mood);
CREATE MATERIALIZED VIEW unfilled AS SELECT id FROM customer WITH NO DATA;

CREATE TABLE event (day date, kind text, n int) PARTITION BY RANGE (day);
CREATE TABLE event_2023 PARTITION OF event FOR VALUES FROM (MINVALUE) TO ('2024-01-01');
CREATE TABLE event_2024 PARTITION OF event FOR VALUES FROM ('2024-01-01') TO ('2025-01-01')
    PARTITION BY LIST (lower(kind));
CREATE TABLE event_click PARTITION OF event_2024 FOR VALUES IN ('click', NULL);
CREATE TABLE event_other PARTITION OF event_2024 DEFAULT;
INSERT INTO event VALUES ('2023-05-05', 'old', 1), ('2024-05-05', 'Click', 2), ('2024-06-06', 'view', 3);
CREATE TABLE diary (m mood, note text) PARTITION BY LIST (m);
CREATE TABLE diary_sad PARTITION OF diary FOR VALUES IN ('sad');

CREATE ROLE staff;
CREATE ROLE clerk LOGIN CONNECTION LIMIT 5 IN ROLE staff;
GRANT SELECT, UPDATE (name) ON customer TO staff;
GRANT USAGE ON SCHEMA shop TO clerk WITH GRANT OPTION;
ALTER TABLE event OWNER TO clerk;
COMMENT ON TABLE customer IS 'people who buy';
COMMENT ON COLUMN customer.name IS 'full name';
ANALYZE shop.orders;
