SCHEMA $name
----
CREATE SCHEMA $name;
GRANT USAGE ON SCHEMA $name TO PUBLIC;
CREATE TABLE $name.inside AS SELECT 1 AS n;
----
SELECT oid, nspowner::regrole, has_schema_privilege('public', oid, 'usage'), (SELECT n FROM $name.inside)
FROM pg_namespace WHERE nspname = '$name'
