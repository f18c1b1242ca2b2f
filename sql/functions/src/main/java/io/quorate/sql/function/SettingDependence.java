package io.quorate.sql.function;

import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.Set;

/// The functions that PostgreSQL declares immutable although they read a setting or the catalog. They keep that label in
/// `pg_proc` and may be indexed, but only the gateway evaluates them.
public final class SettingDependence {
    private static final int AGE_OF_TIMESTAMPTZ = 1199;
    private static final int PG_PARTITION_ROOT = 3424;

    private static final int HSTORE_OF_RECORD = 14019;
    private static final int POPULATE_RECORD = 14020;

    private static final int QUOTE_LITERAL = 1285;
    private static final int QUOTE_NULLABLE = 1290;
    private static final int TEXT_CONCAT_ANY = 2003;
    private static final int ANY_CONCAT_TEXT = 2004;

    /// It waits for a CPU slot of its session, and would hold up a region's scan.
    private static final int CRYPT = 13644;

    /// The functions that decrypt PGP messages. Their key derivation would hold up a scan too.
    private static final int PGP_DECRYPT_FIRST = 13660;

    private static final int PGP_DECRYPT_LAST = 13669;

    private static final int TS_REWRITE_BY_QUERY = 3685;
    private static final int TS_STAT = 3689;
    private static final int TS_STAT_WITH_WEIGHTS = 3690;
    private static final int TXID_CURRENT_SNAPSHOT = 2944;
    private static final int PG_CURRENT_SNAPSHOT = 5061;

    /// The output functions of `bytea`, `real` and `double precision`, and the three functions on the forms of `tid`.
    private static final Set<Integer> TYPE_FUNCTIONS = Set.of(31, 201, 215, 48, 49, 2439);

    /// JSON_EXISTS, JSON_QUERY and JSON_VALUE.
    private static final Set<Integer> JSON_SEARCHES = Set.of(9813, 9814, 9815);

    private SettingDependence() {}

    /// The volatility of one call. `text || any` and its kin are declared stable, but PostgreSQL inlines them as casts
    /// to text, and most of those are immutable.
    public static Volatility volatility(SqlFunction function, List<SqlType> argumentTypes) {
        return castsToText(function.oid())
                        && argumentTypes.stream().allMatch(SettingDependence::hasImmutableText)
                ? Volatility.IMMUTABLE
                : function.volatility();
    }

    /// Whether PostgreSQL declares the type's output function immutable. Those of floats and `bytea` are, although
    /// they read a setting.
    public static boolean hasImmutableText(SqlType type) {
        return switch (type.kind()) {
            case DATE, TIMESTAMP, TIMESTAMPTZ, INTERVAL, MONEY, ENUM -> false;
            case ARRAY, RANGE, MULTIRANGE, RECORD, PSEUDO -> false;
            case OID -> type.sameTypeAs(SqlType.OID) || type.sameTypeAs(SqlType.XID);
            case BOOL, INT2, INT4, INT8, UNSIGNED8, FLOAT4, FLOAT8, NUMERIC, TIME, TIMETZ -> true;
            case TEXT, VARCHAR, BPCHAR, CITEXT, CHAR, NAME, UNKNOWN, BYTEA, BIT, VARBIT, UUID ->
                    true;
            case JSON, JSONB, JSONPATH, VECTOR, VOID -> true;
            case CUSTOM -> !type.sameTypeAs(SqlType.TID) && !type.sameTypeAs(SqlType.ACLITEM);
        };
    }

    /// Whether the result depends on the arguments alone, so that any node may compute it.
    public static boolean isPure(int functionOid, Volatility declared) {
        return declared == Volatility.IMMUTABLE
                && functionOid != AGE_OF_TIMESTAMPTZ
                && functionOid != PG_PARTITION_ROOT
                && functionOid != HSTORE_OF_RECORD
                && functionOid != POPULATE_RECORD
                && functionOid != CRYPT
                && (functionOid < PGP_DECRYPT_FIRST || functionOid > PGP_DECRYPT_LAST)
                && !TYPE_FUNCTIONS.contains(functionOid)
                && !castsToText(functionOid)
                && !isSessionJsonSearch(functionOid);
    }

    /// Whether the function runs a query that it is given, by [CallContext#forEachRow], or needs the statement's
    /// snapshot as such a query does.
    public static boolean runsQuery(int functionOid) {
        return functionOid == TS_REWRITE_BY_QUERY
                || functionOid == TS_STAT
                || functionOid == TS_STAT_WITH_WEIGHTS
                || functionOid == TXID_CURRENT_SNAPSHOT
                || functionOid == PG_CURRENT_SNAPSHOT;
    }

    /// The variants of the SQL/JSON searches are those that convert to a type by the session's formats.
    private static boolean isSessionJsonSearch(int functionOid) {
        return Revisions.isVariant(functionOid)
                && JSON_SEARCHES.contains(Revisions.originalOid(functionOid));
    }

    private static boolean castsToText(int functionOid) {
        return switch (functionOid) {
            case QUOTE_LITERAL, QUOTE_NULLABLE, TEXT_CONCAT_ANY, ANY_CONCAT_TEXT -> true;
            default -> false;
        };
    }
}
