package io.quorate.tso.internal;

import io.quorate.tso.api.TimestampOracle;

/// A [TimestampOracle] that knows when its leader last answered.
public interface OracleContact {
    /// False if this node may be cut off. It then asks the oracle before it sends a commit, so that the commit fails for certain
    /// instead of having an unknown outcome.
    boolean answeredLately();

    static boolean isInTouch(TimestampOracle oracle) {
        return oracle instanceof OracleContact contact && contact.answeredLately();
    }
}
