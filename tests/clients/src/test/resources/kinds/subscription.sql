SUBSCRIPTION $name
----
CREATE SUBSCRIPTION $name CONNECTION 'dbname=shop password=secret' PUBLICATION a, b WITH (connect = false, slot_name = NONE, disable_on_error);
----
SELECT oid, subowner::regrole, subconninfo, subpublications, subdisableonerr FROM pg_subscription
WHERE subname = '$name' AND subdbid = (SELECT oid FROM pg_database WHERE datname = current_database())
