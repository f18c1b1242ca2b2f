package io.quorate.tso.api;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The source of the one order, with what a node keeps of its recent answers to save calls.
public interface TimestampOracle {
    /// A timestamp greater than every one that any node of the cluster was given before this call,
    /// across changes of the oracle's leader and restarts. Blocks while the oracle has no leader;
    /// throws [io.quorate.common.error.QuorateException] with CANNOT_CONNECT_NOW when it has none for
    /// too long.
    Timestamp next();

    /// A recent timestamp for judging ages, without asking: at most what was handed out so far.
    Timestamp lastSeen();

    /// A timestamp to check a schema lease against: one that does not end before it was still honoured when this call began. Asks
    /// the oracle unless it has answered within the grace of those leases.
    Timestamp leaseTime();

    /// Lets another service of the oracle's leader count for [#leaseTime]. Call it before the request, and give the result the
    /// timestamp that the leader drew for it.
    Consumer<Timestamp> beginRequest();

    /// Raises [#lastSeen] to a timestamp that the oracle gave to another node or
    /// service. A computed commit timestamp is no such timestamp.
    void noteSeen(Timestamp issued);

    /// False if this node may be cut off. It then asks the oracle before it sends a commit, so that the commit fails for certain
    /// instead of having an unknown outcome.
    boolean answeredLately();

    /// Takes a *spare* timestamp without a call; null if there is none. It is unique, and later than all that this node was given.
    /// But it is up to 100 ms old, so a snapshot at it may lack finished commits.
    @Nullable Timestamp takeSpare();

    /// A lower bound of the spares that this node has; null if it has none.
    @Nullable Timestamp oldestSpare();

    /// Announces that a spare may be wanted. True if there is one, or if a call to the oracle would also serve later transactions.
    boolean expectSpare();

    /// Makes later spares follow a timestamp, which another node may have drawn.
    void discardSparesUpTo(Timestamp timestamp);

    /// Returns the highest safe point that this node has learned since it started. Every answer with
    /// timestamps carries the stored one. A region's new leader draws a timestamp before it takes a
    /// lock, so it knows each safe point that was stored before its term.
    Timestamp knownSafePoint();

    /// Raises [#knownSafePoint] to a safe point that the oracle has stored.
    void learnSafePoint(Timestamp safePoint);

    /// Raises the stored marks, and returns them. Throws if the oracle does not answer.
    Marks raiseMarks(Marks marks);

    /// How far garbage collection has come in all regions.
    ///
    /// @param safePoint no transaction that started before it may lock or write
    /// @param collected every region that has older history has logged its collection
    record Marks(Timestamp safePoint, Timestamp collected) {
        public static final Marks NONE = new Marks(Timestamp.ZERO, Timestamp.ZERO);

        public Marks max(Marks other) {
            return new Marks(
                    Timestamp.max(safePoint, other.safePoint),
                    Timestamp.max(collected, other.collected));
        }
    }
}
