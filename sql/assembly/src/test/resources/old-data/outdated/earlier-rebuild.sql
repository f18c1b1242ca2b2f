-- cluster version 6

SET TimeZone = 'Asia/Kolkata';
CREATE FUNCTION hour_of(t timestamptz) RETURNS timestamptz IMMUTABLE LANGUAGE sql AS $$SELECT date_trunc('hour', t)$$;
CREATE TABLE t (id int PRIMARY KEY, at timestamptz);
CREATE UNIQUE INDEX by_hour ON t (hour_of(at));
INSERT INTO t VALUES (1, '2020-01-01 10:40'), (2, '2020-01-01 11:10'), (3, '2020-01-01 15:00');
CREATE INDEX doubled ON t ((id * 2));
CREATE TABLE u (LIKE t);
CREATE INDEX unrebuilt ON t (id, hour_of(at))

SET TimeZone = 'UTC';
DELETE FROM t WHERE id = 2;
REINDEX INDEX by_hour
