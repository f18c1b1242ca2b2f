CREATE FUNCTION @extschema@.bt_index_check("index" regclass)
    RETURNS void STRICT PARALLEL RESTRICTED COST 1 LANGUAGE c AS 'bt_index_check';
CREATE FUNCTION @extschema@.bt_index_parent_check("index" regclass)
    RETURNS void STRICT PARALLEL RESTRICTED COST 1 LANGUAGE c AS 'bt_index_parent_check';
CREATE FUNCTION @extschema@.bt_index_check("index" regclass, heapallindexed bool)
    RETURNS void STRICT PARALLEL RESTRICTED COST 1 LANGUAGE c AS 'bt_index_check';
CREATE FUNCTION @extschema@.bt_index_parent_check("index" regclass, heapallindexed bool)
    RETURNS void STRICT PARALLEL RESTRICTED COST 1 LANGUAGE c AS 'bt_index_parent_check';
CREATE FUNCTION @extschema@.bt_index_parent_check("index" regclass, heapallindexed bool, rootdescend bool)
    RETURNS void STRICT PARALLEL RESTRICTED COST 1 LANGUAGE c AS 'bt_index_parent_check';
CREATE FUNCTION @extschema@.verify_heapam(relation regclass, on_error_stop bool = false,
        check_toast bool = false, "skip" text = 'none', startblock int8 = NULL, endblock int8 = NULL,
        OUT blkno int8, OUT offnum int4, OUT attnum int4, OUT msg text)
    RETURNS SETOF record COST 1 LANGUAGE c AS 'verify_heapam';

REVOKE EXECUTE ON FUNCTION
    @extschema@.bt_index_check(regclass), @extschema@.bt_index_check(regclass, bool),
    @extschema@.bt_index_parent_check(regclass), @extschema@.bt_index_parent_check(regclass, bool),
    @extschema@.bt_index_parent_check(regclass, bool, bool),
    @extschema@.verify_heapam(regclass, bool, bool, text, int8, int8)
    FROM PUBLIC;
