SEQUENCE $schema.$name
----
CREATE SEQUENCE $name INCREMENT 3;
ALTER SEQUENCE $name RESTART 40;
----
SELECT oid, relowner::regrole, seqincrement, (SELECT last_value FROM $schema.$name)
FROM pg_class JOIN pg_sequence ON seqrelid = oid WHERE relname = '$name'
