-- Runs first. A full backup and a clean shutdown follow, which flushes it to SST files.
\ir ../0.4.0/flushed.sql

CREATE DATABASE modern TEMPLATE template0 LOCALE 'en_US.UTF-8' POSTGRES_VERSION 18;
ALTER DATABASE modern SET hnsw.ef_search = 50;
\connect modern
CREATE EXTENSION vector;
CREATE EXTENSION lo;

CREATE COLLATION spanish (locale = 'es_ES.UTF-8');
CREATE TABLE city (name text PRIMARY KEY, people int CONSTRAINT counted NOT NULL) WITH (reference = true);
COMMENT ON CONSTRAINT counted ON city IS 'in thousands';
CREATE INDEX city_spanish ON city (name COLLATE spanish);
INSERT INTO city VALUES ('New York', 8500), ('Newark', 300), ('St. John''s', 110), ('Évry', 50);
CREATE TABLE animal (legs int CONSTRAINT has_legs NOT NULL);
CREATE TABLE bird () INHERITS (animal);

CREATE TABLE passage (id int PRIMARY KEY, embedding vector(3), half halfvec(2) UNIQUE, signs bit(10));
INSERT INTO passage SELECT n, ARRAY[n % 10, n / 10 % 10, n / 100], ARRAY[n, 9], n::bit(10) FROM generate_series(1, 600) n;
CREATE INDEX passage_near ON passage USING hnsw (embedding vector_l2_ops) WITH (m = 8);
CREATE INDEX passage_angle ON passage USING ivfflat (half halfvec_cosine_ops) WITH (lists = 4) WHERE id < 20;
CREATE INDEX passage_signs ON passage USING hnsw (signs bit_hamming_ops) WHERE id < 20;

CREATE TABLE document (id int PRIMARY KEY, body jsonb CHECK (body @? '$.title ? (@ like_regex "^\\w+$")'), tags text[], scan lo);
CREATE INDEX document_tags ON document USING gin (tags);
CREATE INDEX document_title ON document (JSON_VALUE(body, '$.title'));
CREATE TRIGGER unlink BEFORE UPDATE OR DELETE ON document FOR EACH ROW EXECUTE FUNCTION lo_manage(scan);
INSERT INTO document VALUES (1, '{"title": "Été", "pages": [3, 5]}', ARRAY[repeat('long', 5000)], lo_from_bytea(7003, 'scan'));
CREATE VIEW page AS
    SELECT p.* FROM document TABLESAMPLE BERNOULLI (100) REPEATABLE (1),
        JSON_TABLE(body, '$.pages[*]' COLUMNS (n FOR ORDINALITY, lines int PATH '$')) p;

-- The rows change together with their table's definition, and are rewritten with their writer's id.
CREATE TABLE tally (id int PRIMARY KEY, n int);
INSERT INTO tally VALUES (1, 1), (2, 2);
BEGIN;
ALTER TABLE tally ALTER n TYPE bigint USING n * 10;
UPDATE tally SET n = n + 1 WHERE id = 2;
COMMIT;
CREATE FUNCTION reset_others(kept int) RETURNS bigint BEGIN ATOMIC
    MERGE INTO tally USING (SELECT kept AS id) s ON tally.id = s.id
    WHEN NOT MATCHED BY SOURCE THEN UPDATE SET n = 0 RETURNING old.n - new.n;
END;

-- The subscription stores that it does not follow a table that was published later.
CREATE TABLE outbox (id int PRIMARY KEY);
CREATE PUBLICATION outgoing FOR TABLE outbox;
SELECT FROM pg_create_logical_replication_slot('partial', 'pgoutput');
CREATE DATABASE follower;
\connect follower
CREATE TABLE outbox (id int PRIMARY KEY);
\set publisher 'host=127.0.0.1 dbname=modern user=quorate keepalives_idle=30 port=' :PORT
CREATE SUBSCRIPTION partial CONNECTION :'publisher' PUBLICATION outgoing WITH (create_slot = false);
\connect modern
ALTER PUBLICATION outgoing ADD TABLE tally;
\connect follower
DO $$ BEGIN
    WHILE NOT EXISTS (SELECT FROM quorate_internal.subscriptions WHERE state = 'incomplete') LOOP
        COMMIT;
        PERFORM pg_sleep(1);
    END LOOP;
END $$;
ALTER SUBSCRIPTION partial DISABLE;

-- The history gets a contended key and a failed statement, and stores them with its next step.
\connect modern
\setenv PGPORT :PORT
BEGIN;
SELECT FROM tally WHERE id = 1 FOR UPDATE;
\! psql -X -h 127.0.0.1 -U quorate modern -c 'SET lock_timeout = 1000' -c 'DELETE FROM tally WHERE id = 1'
COMMIT;
SELECT pg_sleep(21);
