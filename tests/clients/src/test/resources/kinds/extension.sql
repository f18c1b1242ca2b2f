EXTENSION hstore
----
CREATE EXTENSION hstore SCHEMA other;
----
SELECT oid, extnamespace::regnamespace, 'a=>1'::other.hstore FROM pg_extension WHERE extname = 'hstore'
