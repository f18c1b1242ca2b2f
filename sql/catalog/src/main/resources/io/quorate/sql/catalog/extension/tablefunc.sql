CREATE FUNCTION @extschema@.crosstab(text)
    RETURNS SETOF record STABLE STRICT COST 1 LANGUAGE c AS 'crosstab';
CREATE FUNCTION @extschema@.crosstab(text, int4)
    RETURNS SETOF record STABLE STRICT COST 1 LANGUAGE c AS 'crosstab';
CREATE FUNCTION @extschema@.crosstab(text, text)
    RETURNS SETOF record STABLE STRICT COST 1 LANGUAGE c AS 'crosstab_by_category';
CREATE TYPE @extschema@.tablefunc_crosstab_2 AS (row_name text, category_1 text, category_2 text);
CREATE FUNCTION @extschema@.crosstab2(text) RETURNS SETOF @extschema@.tablefunc_crosstab_2
    STABLE STRICT COST 1 LANGUAGE c AS 'crosstab';
CREATE TYPE @extschema@.tablefunc_crosstab_3 AS (row_name text, category_1 text, category_2 text, category_3 text);
CREATE FUNCTION @extschema@.crosstab3(text) RETURNS SETOF @extschema@.tablefunc_crosstab_3
    STABLE STRICT COST 1 LANGUAGE c AS 'crosstab';
CREATE TYPE @extschema@.tablefunc_crosstab_4 AS (row_name text, category_1 text, category_2 text, category_3 text, category_4 text);
CREATE FUNCTION @extschema@.crosstab4(text) RETURNS SETOF @extschema@.tablefunc_crosstab_4
    STABLE STRICT COST 1 LANGUAGE c AS 'crosstab';
CREATE FUNCTION @extschema@.connectby(text, text, text, text, int4)
    RETURNS SETOF record STABLE STRICT COST 1 LANGUAGE c AS 'connectby';
CREATE FUNCTION @extschema@.connectby(text, text, text, text, int4, text)
    RETURNS SETOF record STABLE STRICT COST 1 LANGUAGE c AS 'connectby';
CREATE FUNCTION @extschema@.connectby(text, text, text, text, text, int4)
    RETURNS SETOF record STABLE STRICT COST 1 LANGUAGE c AS 'connectby_in_order';
CREATE FUNCTION @extschema@.connectby(text, text, text, text, text, int4, text)
    RETURNS SETOF record STABLE STRICT COST 1 LANGUAGE c AS 'connectby_in_order';
CREATE FUNCTION @extschema@.normal_rand(int4, float8, float8) RETURNS SETOF float8
    STRICT LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF $1 < 0 THEN
        RAISE invalid_parameter_value USING MESSAGE = 'number of rows cannot be negative';
    END IF;
    -- The Box-Muller transform.
    RETURN QUERY SELECT $2 + $3 * sqrt(-2 * ln(1 - random())) * cos(2 * pi() * random())
        FROM generate_series(1, $1);
END
$$;
