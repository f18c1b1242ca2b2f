-- Runs first. A full backup and a clean shutdown follow, which flushes it to SST files.
\ir ../0.5.0/flushed.sql

\connect quorate
ALTER SYSTEM SET lock_timeout = '1h';
ALTER ROLE ALL SET statement_timeout = '2h';
CREATE ROLE auditor LOGIN PASSWORD 'auditor-password';
ALTER ROLE auditor SET log_statement = 'mod';

CREATE DATABASE latest TEMPLATE template0 LOCALE 'C.UTF-8' POSTGRES_VERSION 18 POSTGRES_VALUES 17;
\connect latest
CREATE EXTENSION amcheck;
CREATE EXTENSION pg_cron;
CREATE EXTENSION unaccent;
ALTER FUNCTION unaccent(text) IMMUTABLE;
REVOKE EXECUTE ON FUNCTION unaccent(text) FROM PUBLIC;
GRANT SELECT ON pg_authid TO auditor;

-- Both indexes have records, and the second one's record is compressed.
CREATE FUNCTION plain(word text) RETURNS text IMMUTABLE RETURN lower(unaccent(word));
CREATE TABLE term (id int PRIMARY KEY, word text CHECK (word ~ '^\w+$'));
CREATE UNIQUE INDEX term_plain ON term (plain(word));
INSERT INTO term VALUES (1, 'Café'), (2, 'Tee'), (3, 'Çay');
CREATE TABLE echo (word text);
CREATE INDEX echo_words ON echo USING gin (array_fill(repeat(word, 1000), ARRAY[17000]));
INSERT INTO echo VALUES ('a');
ANALYZE term;

CREATE TABLE seat (no int PRIMARY KEY DEFERRABLE INITIALLY DEFERRED, guest text);
INSERT INTO seat VALUES (1, 'Ann'), (2, 'Bob'), (3, NULL);
ALTER TABLE seat
    ADD CONSTRAINT taken NOT NULL guest NOT VALID,
    ADD CONSTRAINT front CHECK (no < 2) NOT ENFORCED,
    ADD CONSTRAINT named FOREIGN KEY (no) REFERENCES term NOT ENFORCED;
CREATE TABLE plant (height int CONSTRAINT has_height NOT NULL NO INHERIT);

-- No node is in this zone, so the replicas stay where they are.
CREATE TABLE parcel (id int PRIMARY KEY, state text) PARTITION BY RANGE (id);
CREATE TABLE parcel_near PARTITION OF parcel FOR VALUES FROM (0) TO (100) WITH (replica_zones = 'eu/de');
CREATE TABLE parcel_far PARTITION OF parcel DEFAULT;
INSERT INTO parcel VALUES (1, 'new'), (2, 'new');

-- The job has one run, after which it is inactive.
CREATE TABLE tick (n int);
SELECT FROM cron.schedule('once', '1 second', 'INSERT INTO tick VALUES (1); SELECT cron.alter_job(1, active => false)');
DO $$ BEGIN
    WHILE NOT EXISTS (SELECT FROM cron.job_run_details WHERE status = 'succeeded') LOOP
        COMMIT;
        PERFORM pg_sleep(1);
    END LOOP;
END $$;
