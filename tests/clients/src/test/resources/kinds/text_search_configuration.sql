TEXT SEARCH CONFIGURATION $schema.$name
----
CREATE TEXT SEARCH CONFIGURATION $name (COPY = english);
----
SELECT oid, cfgowner::regrole, to_tsvector('$schema.$name', 'the cats') FROM pg_ts_config WHERE cfgname = '$name'
