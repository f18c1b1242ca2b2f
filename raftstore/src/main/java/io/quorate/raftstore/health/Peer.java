package io.quorate.raftstore.health;

import io.quorate.raftstore.health.Report.Contact;
import io.quorate.raftstore.placement.report.Greeting;
import org.jspecify.annotations.Nullable;

/// What a node knows of one other node. Guarded by [Peers].
///
/// Silence is counted in rounds, not by the clock: a node that was suspended must not conclude that all others were silent.
final class Peer {
    /// A peer that missed so many heartbeats in a row is unreachable.
    static final int MISSES_MAX = 3;

    /// A peer is steady after so many rounds without a miss.
    private static final int STEADY_ROUNDS = 30;

    /// The longest round trip that the distance between two sites explains.
    private static final long DISTANCE_MICROS_MAX = 300_000;

    Greeting.Stats stats = Greeting.Stats.EMPTY;

    /// Of its cluster map.
    long revision = Long.MAX_VALUE;

    @Nullable Report report;

    /// When the report left the peer, by this node's clock.
    long reportNanos;

    /// For how many rounds no node is known to have reached it.
    long lostRounds;

    private final Window roundTrips = new Window(5);
    private @Nullable Long roundTripMicros;
    private long shortestMicros = DISTANCE_MICROS_MAX;
    private boolean isKnown;
    private long roundsSinceAnswer;
    private long roundsSinceHeard = MISSES_MAX + 1;
    private long roundsSinceMiss;

    void beginRound() {
        roundsSinceAnswer++;
        roundsSinceHeard++;
        roundsSinceMiss = misses() > 0 ? 0 : roundsSinceMiss + 1;
    }

    void answered(long micros) {
        isKnown = true;
        roundsSinceAnswer = 0;
        lostRounds = 0;
        roundTrips.add(micros);
        roundTripMicros = roundTrips.median();
        shortestMicros = Math.min(shortestMicros, micros);
    }

    /// Notes a heartbeat of the peer. The first counts as an answer, or a node that has just started would be unreachable
    /// until the next round.
    void heard() {
        roundsSinceHeard = 0;
        if (!isKnown) {
            isKnown = true;
            roundsSinceAnswer = 0;
            lostRounds = 0;
        }
    }

    /// The whole rounds since its last answer.
    long misses() {
        return Math.max(0, roundsSinceAnswer - 1);
    }

    boolean isReached() {
        return isKnown && misses() < MISSES_MAX;
    }

    /// Whether it has ever answered within this time. Unlike the usual round trip, the shortest does
    /// not grow with the load.
    boolean isWithin(long micros) {
        return shortestMicros <= micros;
    }

    boolean isSteady() {
        return roundsSinceMiss >= STEADY_ROUNDS;
    }

    /// Null before the first heartbeats were answered or missed.
    @Nullable Contact contact() {
        boolean isHeard = roundsSinceHeard <= MISSES_MAX;
        if (misses() >= MISSES_MAX) {
            return new Contact(isHeard, null);
        }
        return roundTripMicros == null ? null : new Contact(isHeard, roundTripMicros);
    }

    /// The part of a round trip to another zone that is taken for distance: twice the shortest so far.
    ///
    /// @param isPreferred whether the operator wants leaders on this side, and so has accepted any distance
    long distanceMicros(boolean isPreferred) {
        return isPreferred
                ? DISTANCE_MICROS_MAX
                : Math.min(2 * shortestMicros, DISTANCE_MICROS_MAX);
    }
}
