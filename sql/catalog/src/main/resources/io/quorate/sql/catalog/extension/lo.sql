CREATE DOMAIN @extschema@.lo AS pg_catalog.oid;
CREATE FUNCTION @extschema@.lo_oid(@extschema@.lo) RETURNS pg_catalog.oid
LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS 'SELECT $1::pg_catalog.oid';
CREATE FUNCTION @extschema@.lo_manage() RETURNS pg_catalog.trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    replaced oid;
    kept oid;
BEGIN
    IF TG_LEVEL <> 'ROW' OR TG_NARGS = 0 THEN
        RAISE trigger_protocol_violated USING MESSAGE =
            format('trigger "%s" must call lo_manage for each row, with a column name', TG_NAME);
    END IF;
    EXECUTE format('SELECT ($1).%1$I, ($2).%1$I', TG_ARGV[0]) INTO replaced, kept USING OLD, NEW;
    IF replaced IS DISTINCT FROM kept THEN
        PERFORM lo_unlink(replaced);
    END IF;
    IF TG_OP = 'DELETE' THEN
        RETURN OLD;
    END IF;
    RETURN NEW;
END
$$;
