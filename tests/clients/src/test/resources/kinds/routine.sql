FUNCTION $schema.$name(int)
----
CREATE FUNCTION plus(a int, b int) RETURNS int RETURN a + b;
CREATE AGGREGATE total(int) (sfunc = plus, stype = int, initcond = '10');
CREATE FUNCTION $name(n int DEFAULT plus(1, 2)) RETURNS int RETURN (SELECT total(i) FROM generate_series(1, n) i);
----
SELECT oid, proowner::regrole, $schema.$name() FROM pg_proc WHERE proname = '$name'
