package io.quorate.raftstore.liveness;

import io.quorate.common.metrics.Slowness;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/// Compares this store's speed with that of its peers. It decides when leaders step down and how long timeouts are, but never
/// whether a lease holds.
///
/// A store's *lag* is the longest of its recent [Probe]s, including the one under way: about one sync of its log. One thread
/// makes all changes; any thread may ask.
final class Pace {
    private static final int PROBES_KEPT = 16;
    private static final int ROUND_TRIPS_KEPT = 3;

    /// A write waits for the sync or round under way and then for its own. The third is a margin.
    private static final int STEPS_PER_WRITE = 3;

    /// The fixed timeouts allow for a write of this length.
    private static final long USUAL_WRITE_NANOS = 150_000_000L;

    /// A probe that is stuck for longer is taken for a hang.
    private static final long HUNG_NANOS = 20_000_000_000L;

    private static final long SLACK_NANOS_MAX = 60_000_000_000L;
    private static final long NOBODY = 0;

    private final SupportTimes times;
    private final Map<Long, Peer> peers = new ConcurrentHashMap<>();
    private final long[] probeNanos = new long[PROBES_KEPT];
    private int nextProbe;
    private long pendingNanos;

    /// The part of `pendingNanos` since the beat before the last progress.
    private long stuckNanos;

    private volatile Slowness slowness = Slowness.NONE;
    private volatile long straggler = NOBODY;
    private volatile boolean isHung;

    private static final class Peer {
        final long[] roundTripNanos = new long[ROUND_TRIPS_KEPT];
        int nextRoundTrip;
        long answeredNanos;
        long lagNanos;

        volatile boolean answers;
        volatile boolean isBetterOff;
        volatile boolean isHung;

        /// The shortest recent one, since a single late message does not make a slow link.
        long roundTrip() {
            return Arrays.stream(roundTripNanos).min().orElseThrow();
        }
    }

    Pace(SupportTimes times) {
        this.times = times;
    }

    /// Adds time to the probe under way. A long gap is a pause of the process, and says nothing about the disk.
    void probeWaited(long nanos, boolean hasAdvanced) {
        long counted = Math.min(nanos, 2 * times.askNanos());
        pendingNanos += counted;
        stuckNanos = counted + (hasAdvanced ? 0 : stuckNanos);
    }

    void probeEnded() {
        probeNanos[nextProbe] = pendingNanos;
        nextProbe = (nextProbe + 1) % PROBES_KEPT;
        pendingNanos = 0;
        stuckNanos = 0;
    }

    long lagNanos() {
        return Math.max(pendingNanos, Arrays.stream(probeNanos).max().orElseThrow());
    }

    /// Records an answer to a request for support.
    void answered(long store, long lagNanos, long askedNanos, long nowNanos) {
        Peer peer = peers.computeIfAbsent(store, _ -> new Peer());
        peer.answeredNanos = nowNanos;
        peer.lagNanos = lagNanos;
        peer.roundTripNanos[peer.nextRoundTrip] = nowNanos - askedNanos;
        peer.nextRoundTrip = (peer.nextRoundTrip + 1) % ROUND_TRIPS_KEPT;
    }

    /// Updates [#answers], [#isBetterOff] and [#isHung], and returns whether they changed.
    ///
    /// A peer becomes better off only while the probe is stuck, since stores forget a common slow period at different times.
    ///
    /// @param isLoading whether bulk writes explain the lag; the next leader would get them too
    boolean compare(long nowNanos, boolean isLoading) {
        boolean changed = false;
        boolean isHungNow = false;
        for (Peer peer : peers.values()) {
            boolean answers = nowNanos - peer.answeredNanos < times.countedNanos();
            long ownNanos = peer.isBetterOff ? lagNanos() : isLoading ? 0 : stuckNanos;
            boolean isBetterOff =
                    answers && isFarBehind(ownNanos, peer.lagNanos + peer.roundTrip());
            changed |= answers != peer.answers || isBetterOff != peer.isBetterOff;
            peer.answers = answers;
            peer.isBetterOff = isBetterOff;
            peer.isHung = isHang(peer.lagNanos, lagNanos());
            isHungNow |= answers && isHang(stuckNanos, peer.lagNanos);
        }
        changed |= isHung != isHungNow;
        isHung = isHungNow;
        return changed;
    }

    /// Updates [#slowness] from the slowest disk and link. A store that is far behind all others does not count while every
    /// majority can do without it.
    ///
    /// @param others the members with which this store shares groups
    /// @param leads whether this store leads a group, whose writes then wait for it in any case
    void measure(Collection<Long> others, BooleanSupplier leads) {
        List<Long> lags = new ArrayList<>(List.of(lagNanos()));
        Set<Integer> silent = new HashSet<>();
        long roundTripNanos = 0;
        long slowest = NOBODY;
        long worstNanos = lagNanos();
        for (long store : others) {
            Peer peer = peers.get(store);
            if (peer == null || !peer.answers) {
                silent.add(Math.toIntExact(store));
                continue;
            }
            roundTripNanos = Math.max(roundTripNanos, peer.roundTrip());
            lags.add(peer.lagNanos);
            if (peer.lagNanos > worstNanos) {
                worstNanos = peer.lagNanos;
                slowest = store;
            }
        }
        lags.sort(Collections.reverseOrder());
        boolean isDispensable =
                others.size() >= 2
                        && lags.size() == others.size() + 1
                        && isFarBehind(worstNanos, lags.get(1))
                        && (slowest != NOBODY || !leads.getAsBoolean());
        straggler = isDispensable ? slowest : NOBODY;
        long writeNanos = STEPS_PER_WRITE * (lags.get(isDispensable ? 1 : 0) + roundTripNanos);
        slowness =
                new Slowness(
                        Math.clamp(writeNanos - USUAL_WRITE_NANOS, 0, SLACK_NANOS_MAX), silent);
    }

    Slowness slowness() {
        return slowness;
    }

    /// Whether the peer's answers keep arriving, however late.
    boolean answers(long store) {
        Peer peer = peers.get(store);
        return peer != null && peer.answers;
    }

    boolean isBetterOff(long store) {
        Peer peer = peers.get(store);
        return peer != null && peer.isBetterOff;
    }

    /// Whether this store hangs while a peer works. It must not lead even if a quorum needs it: with a hung applier it still
    /// votes and appends for another leader.
    boolean isHung() {
        return isHung;
    }

    /// Whether the peer hangs, or is far behind all other stores.
    boolean isStraggler(long store) {
        Peer peer = peers.get(store);
        return store == straggler || (peer != null && peer.isHung);
    }

    private boolean isHang(long lagNanos, long otherNanos) {
        return lagNanos > HUNG_NANOS && isFarBehind(lagNanos, otherNanos);
    }

    private boolean isFarBehind(long lagNanos, long otherNanos) {
        return lagNanos > times.countedNanos() + STEPS_PER_WRITE * otherNanos;
    }
}
