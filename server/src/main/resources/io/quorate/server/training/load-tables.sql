-- The tables of load.sql. The keys of `account` and `item` are 1 to 2000, those of `branch` 1 to 20.
CREATE TABLE branch (id int PRIMARY KEY, total bigint NOT NULL, rate numeric(4, 4), name varchar(20));
CREATE TABLE account (id int NOT NULL, branch int, balance int, note char(80));
CREATE TABLE item (
    id serial PRIMARY KEY, kind int NOT NULL DEFAULT 0, title char(100) NOT NULL DEFAULT '', tag char(40) NOT NULL);
CREATE TABLE journal (account int, branch int, amount int, at timestamp, note char(20));
CREATE TABLE sale (
    branch int REFERENCES branch, id bigserial, item text, amount numeric(12, 2) CHECK (amount >= 0),
    at timestamptz DEFAULT now(), PRIMARY KEY (branch, id));
CREATE TABLE setting (name text PRIMARY KEY, value text, version bigint NOT NULL DEFAULT 1);
CREATE TABLE task (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, payload jsonb NOT NULL);
INSERT INTO branch SELECT i, 0, 0.05, 'branch ' || i FROM generate_series(1, 20) i;
INSERT INTO account SELECT i, 1 + i % 20, 0, '' FROM generate_series(1, 2000) i;
INSERT INTO item (kind, title, tag) SELECT i % 500, md5(i::text), 'tag ' || i FROM generate_series(1, 2000) i;
ALTER TABLE account ADD PRIMARY KEY (id);
CREATE INDEX ON item (kind);
ANALYZE;
