-- cluster version 5

SET TimeZone = 'Asia/Kolkata';
SET bytea_output = escape;
CREATE FUNCTION hour_of(t timestamptz) RETURNS timestamptz IMMUTABLE LANGUAGE sql AS $$SELECT date_trunc('hour', t)$$;
CREATE TABLE t (id int PRIMARY KEY, at timestamptz);
CREATE UNIQUE INDEX by_hour ON t (hour_of(at));
INSERT INTO t VALUES (1, '2020-01-01 10:40'), (2, '2020-01-01 11:10'), (3, '2020-01-01 15:00');
CREATE TABLE b (k bytea);
CREATE UNIQUE INDEX by_bytes ON b (md5(k::text));
INSERT INTO b VALUES ('a');
SET TimeZone = 'UTC';
DELETE FROM t WHERE id = 3
