-- Runs first. A full backup and a clean shutdown follow, which flushes it to SST files.
\ir ../0.6.0/flushed.sql

\connect quorate
CREATE DATABASE library;
\connect library

-- The bodies are compressed, and the third has two pieces. The scans are stored plain. Row 4 has one value twice.
CREATE TABLE article (id int PRIMARY KEY, views int, body text, draft text, scan bytea) WITH (fillfactor = 70);
CREATE INDEX article_views ON article (views) WITH (fillfactor = 80);
INSERT INTO article
SELECT i, 0, repeat(md5(i::text), 3000 * i), NULL,
       (SELECT string_agg(sha512(int4send(i * 1000 + n)), '' ORDER BY n) FROM generate_series(1, 260) n WHERE i < 3)
FROM generate_series(1, 5) i;
UPDATE article SET draft = body WHERE id = 4;

-- Definitions and rows of an application that has its own settings.
CREATE SCHEMA press;
SET search_path = press;
SET TimeZone = 'Asia/Tokyo';
SET standard_conforming_strings = off;
SET escape_string_warning = off;
CREATE FUNCTION tabbed(word text) RETURNS text IMMUTABLE LANGUAGE sql AS $$ SELECT word || '\t' $$;
CREATE FUNCTION day_of(at timestamptz) RETURNS date IMMUTABLE LANGUAGE sql AS 'SELECT at::date';
CREATE TABLE edition (at timestamptz PRIMARY KEY, title text DEFAULT 'a\tb', day date GENERATED ALWAYS AS (day_of(at)) STORED);
CREATE UNIQUE INDEX edition_title ON edition (tabbed(title));
INSERT INTO edition VALUES ('2020-01-02 03:00');
RESET ALL;
