DATABASE $name
----
CREATE DATABASE $name CONNECTION LIMIT 7;
----
SELECT oid, datdba::regrole, datconnlimit FROM pg_database WHERE datname = '$name'
