PUBLICATION $name
----
CREATE TABLE published (id int PRIMARY KEY);
ALTER TABLE published REPLICA IDENTITY FULL;
CREATE PUBLICATION $name FOR TABLE published WHERE (id > 0);
----
SELECT oid, pubowner::regrole, tablename, rowfilter, (SELECT relreplident FROM pg_class WHERE relname = tablename)
FROM pg_publication JOIN pg_publication_tables USING (pubname) WHERE pubname = '$name'
