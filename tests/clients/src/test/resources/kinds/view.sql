VIEW $schema.$name
----
CREATE MATERIALIZED VIEW viewed AS SELECT 5 AS n;
GRANT SELECT ON viewed TO PUBLIC;
CREATE VIEW $name AS SELECT n + 1 AS n FROM viewed;
----
SELECT oid, relowner::regrole, pg_get_viewdef(oid), (SELECT n FROM $schema.$name) FROM pg_class WHERE relname = '$name'
