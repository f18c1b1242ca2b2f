package io.quorate.tso.internal;

import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What a node keeps of the recent answers of its [TimestampOracle], to save calls. The defaults keep nothing.
public interface OracleContact {
    /// The oracle itself, or an adapter for one that implements only the released interface.
    static OracleContact of(TimestampOracle oracle) {
        return oracle instanceof OracleContact contact ? contact : oracle::next;
    }

    /// A timestamp to check a schema lease against: one that does not end before it was still honoured when this call began. Asks
    /// the oracle unless it has answered within the grace of those leases.
    Timestamp leaseTime();

    /// Lets another service of the oracle's leader count for [#leaseTime]. Call it before the request, and give the result the
    /// timestamp that the leader drew for it.
    default Consumer<Timestamp> beginRequest() {
        return _ -> {};
    }

    /// Raises [TimestampOracle#lastSeen] to a timestamp that the oracle gave to another node or
    /// service. A computed commit timestamp is no such timestamp.
    default void noteSeen(Timestamp issued) {}

    /// False if this node may be cut off. It then asks the oracle before it sends a commit, so that the commit fails for certain
    /// instead of having an unknown outcome.
    default boolean answeredLately() {
        return false;
    }

    /// Takes a *spare* timestamp without a call; null if there is none. It is unique, and later than all that this node was given.
    /// But it is up to 100 ms old, so a snapshot at it may lack finished commits.
    default @Nullable Timestamp takeSpare() {
        return null;
    }

    /// A lower bound of the spares that this node has; null if it has none.
    default @Nullable Timestamp oldestSpare() {
        return null;
    }

    /// Announces that a spare may be wanted. True if there is one, or if a call to the oracle would also serve later transactions.
    default boolean expectSpare() {
        return false;
    }

    /// Makes later spares follow a timestamp, which another node may have drawn.
    default void discardSparesUpTo(Timestamp timestamp) {}
}
