package io.quorate.sql.catalog;

import io.quorate.common.codec.CorruptBytes;

/// How an index sorts one of its columns.
public record ColumnOrder(boolean descending, boolean nullsFirst) {
    public static final ColumnOrder ASCENDING = new ColumnOrder(false, false);

    private static final int DESCENDING = 1;
    private static final int NULLS_FIRST = 2;

    public static ColumnOrder ofOptions(int options) {
        if ((options & ~(DESCENDING | NULLS_FIRST)) != 0) {
            throw new CorruptBytes("index column options " + options);
        }
        return new ColumnOrder((options & DESCENDING) != 0, (options & NULLS_FIRST) != 0);
    }

    /// The bits of `pg_index.indoption`, which are also the stored form.
    public int options() {
        return (descending ? DESCENDING : 0) | (nullsFirst ? NULLS_FIRST : 0);
    }

    /// What follows the column in CREATE INDEX, without the defaults.
    public String sql() {
        String nulls = nullsFirst ? " NULLS FIRST" : " NULLS LAST";
        return (descending ? " DESC" : "") + (nullsFirst == descending ? "" : nulls);
    }
}
