-- A small table is emptied, as between an application's tests.

-- setup
CREATE TABLE fixture (id bigint PRIMARY KEY, email text NOT NULL UNIQUE, profile jsonb NOT NULL);
CREATE TABLE person (LIKE fixture INCLUDING ALL);

-- rows fixture 100
${row} ${row | format person%d@example.com} ${json 150 500}

-- prepare
INSERT INTO person SELECT * FROM fixture;

-- run 1 1
TRUNCATE person;

-- check
SELECT count(*) FROM person;
