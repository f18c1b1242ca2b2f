ROLE $name
----
CREATE ROLE $name CREATEDB IN ROLE ann;
----
SELECT oid, rolcreatedb, pg_has_role(oid, 'ann', 'member') FROM pg_roles WHERE rolname = '$name'
