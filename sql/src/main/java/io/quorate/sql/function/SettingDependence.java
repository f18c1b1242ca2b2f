package io.quorate.sql.function;

/// The functions that PostgreSQL declares immutable although they read a setting or the catalog. They keep that label in
/// `pg_proc` and may be indexed, but only the gateway evaluates them.
public final class SettingDependence {
    private static final int AGE_OF_TIMESTAMPTZ = 1199;
    private static final int PG_PARTITION_ROOT = 3424;

    private SettingDependence() {}

    /// Whether the result depends on the arguments alone, so that any node may compute it.
    public static boolean isPure(int functionOid, Volatility declared) {
        return declared == Volatility.IMMUTABLE
                && functionOid != AGE_OF_TIMESTAMPTZ
                && functionOid != PG_PARTITION_ROOT;
    }
}
