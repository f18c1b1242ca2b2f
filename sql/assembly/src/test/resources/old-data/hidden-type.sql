-- cluster version 3

CREATE TABLE t AS SELECT 'b a' AS words

CREATE FUNCTION inlined(words text) RETURNS text RETURN words::tsvector::text

CREATE FUNCTION called() RETURNS text RETURN (SELECT words::tsvector::text FROM t)

CREATE DOMAIN tsvector AS text

CREATE FUNCTION own() RETURNS text RETURN 'b a'::public.tsvector::text
