OPERATOR $schema.<~> (int, text)
----
CREATE FUNCTION has_digits(int, text) RETURNS bool IMMUTABLE RETURN $1::text LIKE $2;
CREATE OPERATOR <~> (leftarg = int, rightarg = text, function = has_digits, restrict = likesel);
CREATE VIEW operator_user AS SELECT 404 <~> '4%' AS matches;
----
SELECT oid, oprowner::regrole, oprcode, oprrest, matches FROM pg_operator, operator_user WHERE oprname = '<~>'
