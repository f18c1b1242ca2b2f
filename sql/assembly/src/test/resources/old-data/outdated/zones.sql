-- cluster version 5

CREATE FUNCTION day(t timestamptz) RETURNS date IMMUTABLE LANGUAGE sql AS 'SELECT t::date';
CREATE TABLE t (id int PRIMARY KEY, person int, at timestamptz);
CREATE TABLE p (LIKE t INCLUDING ALL);
CREATE INDEX ON t (person, day(at));
CREATE INDEX ON p (person, day(at)) WHERE id > 0;
SET TimeZone = 'Asia/Tokyo';
INSERT INTO t SELECT g, g, '2020-01-01 02:00' FROM generate_series(1, 3) g;
INSERT INTO p TABLE t;
SET TimeZone = 'UTC';
UPDATE t SET person = 900 WHERE id = 2;
DELETE FROM p WHERE id = 2
