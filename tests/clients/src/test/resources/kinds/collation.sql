COLLATION $schema.$name
----
CREATE COLLATION $name (provider = icu, locale = 'de');
----
SELECT oid, collowner::regrole, colliculocale, 'a' < 'B' COLLATE $schema.$name FROM pg_collation WHERE collname = '$name'
