package io.quorate.sql.function;

import io.quorate.sql.type.SqlType;

/// The variants of built-in functions and operators whose results depend on the database. An
/// implementation learns from [Signature#revision] which is called.
///
/// A variant has an oid of its own, so no plan, index or other node takes it for the original.
/// Definitions never store that oid: the binder chooses by the database each time.
public final class Revisions {
    /// Which rules a variant has.
    public enum Revision {
        ORIGINAL(0),
        /// As in a PostgreSQL after 15.
        NEWER(-1_400_000_000),
        /// As in a database with exact locales.
        EXACT(-1_300_000_000),
        NEWER_AND_EXACT(-1_200_000_000);

        /// A variant's oid is the original's plus this.
        private final int offset;

        Revision(int offset) {
            this.offset = offset;
        }

        public static Revision of(boolean isNewer, boolean isExact) {
            if (isExact) {
                return isNewer ? NEWER_AND_EXACT : EXACT;
            }
            return isNewer ? NEWER : ORIGINAL;
        }

        public boolean isNewer() {
            return this == NEWER || this == NEWER_AND_EXACT;
        }

        public boolean isExact() {
            return this == EXACT || this == NEWER_AND_EXACT;
        }
    }

    /// `date_trunc` with a time zone, whose variant differs only in being immutable.
    public static final int ZONED_DATE_TRUNC = 1284;

    private Revisions() {}

    public static boolean isVariant(int oid) {
        return revisionOf(oid) != Revision.ORIGINAL;
    }

    public static Revision revisionOf(int oid) {
        if (oid < 0) {
            for (Revision each : Revision.values()) {
                if (oid > each.offset && oid < each.offset + SqlType.FIRST_USER_OID) {
                    return each;
                }
            }
        }
        return Revision.ORIGINAL;
    }

    /// Any oid but a variant's is returned unchanged.
    public static int originalOid(int oid) {
        return oid - revisionOf(oid).offset;
    }

    public static SqlFunction variant(SqlFunction function, Revision revision) {
        return new SqlFunction(
                function.oid() + revision.offset,
                function.name(),
                function.argumentTypes(),
                function.variadic(),
                function.resultType(),
                function.strict(),
                function.oid() == ZONED_DATE_TRUNC ? Volatility.IMMUTABLE : function.volatility(),
                function.returnsSet(),
                function.parameters(),
                call -> function.binding().bind(call.with(revision)));
    }

    /// The variant has neither a commutator nor a negator.
    public static SqlOperator variant(SqlOperator operator, Revision revision) {
        return new SqlOperator(
                operator.oid() + revision.offset,
                operator.symbol(),
                operator.left(),
                operator.right(),
                operator.resultType(),
                variant(operator.function(), revision),
                0,
                null);
    }
}
