package io.quorate.txn.internal;

/// The limit on how long a transaction may hold back garbage collection. An older one loses its row locks and cannot commit writes.
public final class AgeLimit {
    public static final String SETTING = "max_transaction_age";
    public static final int SECONDS_MIN = 60;
    public static final int DEFAULT_SECONDS = 86_400;

    /// Why a region refuses a transaction below its safe point.
    public static final String COLLECTED =
            "it is too old: it has exceeded "
                    + SETTING
                    + ", or its node was unreachable for ten minutes";

    private AgeLimit() {}
}
