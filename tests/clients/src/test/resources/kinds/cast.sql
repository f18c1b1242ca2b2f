CAST (int AS casts.span)
----
CREATE SCHEMA casts;
CREATE TYPE casts.span AS RANGE (subtype = int);
CREATE FUNCTION casts.up_to(int) RETURNS casts.span IMMUTABLE RETURN casts.span(0, $1, '[]');
CREATE CAST (int AS casts.span) WITH FUNCTION casts.up_to AS ASSIGNMENT;
CREATE VIEW casts.seven AS SELECT multirange(7::casts.span) AS spans;
----
SELECT oid, castfunc::regproc, castcontext, 3::casts.span, spans FROM pg_cast, casts.seven WHERE casttarget = 'casts.span'::regtype
