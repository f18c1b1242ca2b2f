package io.quorate.tso.internal;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// When the oracle's time was not the wall time. Outside these periods, a wall time and the timestamp with the same
/// milliseconds name the same moment, within [#TOLERANCE_MILLIS]. All times are milliseconds since 1970.
///
/// @param skews disjoint and ascending; each covers both the wall times and the oracle's times of a disagreement
/// @param lastOutage the last long span that the oracle skipped
/// @param sampledMillis the oracle's time at the last sample; 0 before the first
public record ClockHistory(List<Period> skews, Period lastOutage, long sampledMillis) {
    public static final ClockHistory EMPTY = new ClockHistory(List.of(), new Period(0, 0), 0);

    /// A new leader may start a second and a half ahead, at the limit of its predecessor.
    public static final long TOLERANCE_MILLIS = 2_000;

    /// The end of a period that lasts.
    public static final long OPEN = Long.MAX_VALUE;

    /// Beyond this many, the oldest two are joined.
    private static final int SKEWS_MAX = 64;

    private static final long OUTAGE_MILLIS_MIN = 60_000;

    public ClockHistory {
        skews = List.copyOf(skews);
    }

    /// Both ends are included.
    public record Period(@Fixed long fromMillis, @Fixed long untilMillis) {
        public boolean contains(long millis) {
            return fromMillis <= millis && millis <= untilMillis;
        }

        /// A sentence for the user whose time lies in this period of skew.
        public String explanation() {
            return "The timestamp oracle's time was not known to match the wall clock"
                    + (fromMillis == 0 ? "" : " from " + Instant.ofEpochMilli(fromMillis))
                    + " until "
                    + (untilMillis == OPEN ? "now" : Instant.ofEpochMilli(untilMillis))
                    + ".";
        }
    }

    /// The oracle's time and the wall time at one moment.
    ///
    /// @param isDisputed whether the nodes' clocks disagree, so that nobody knows the wall time
    public record Sample(long oracleMillis, @Fixed long wallMillis, boolean isDisputed) {
        public long offsetMillis() {
            return oracleMillis - wallMillis;
        }

        public boolean isSkewed() {
            return isDisputed || Math.abs(offsetMillis()) > TOLERANCE_MILLIS;
        }
    }

    /// Null if the time can be trusted.
    public @Nullable Period skewAt(long millis) {
        return skews.stream().filter(skew -> skew.contains(millis)).findFirst().orElse(null);
    }

    /// The time between two of the oracle's times without its last jump, which was an outage or a step of the clocks. If the clocks were
    /// wrong before that jump, there may have been others, so only the time after it counts.
    public long runningMillis(long fromMillis, long untilMillis) {
        boolean wasSkewed =
                skews.stream()
                        .anyMatch(skew ->
                                skew.fromMillis() <= lastOutage.fromMillis()
                                        && skew.untilMillis() >= fromMillis);
        long skippedFrom = wasSkewed ? fromMillis : Math.max(fromMillis, lastOutage.fromMillis());
        long skipped = Math.max(0, Math.min(untilMillis, lastOutage.untilMillis()) - skippedFrom);
        return untilMillis - fromMillis - skipped;
    }

    /// @param limitMillis the oracle's limit before this sample; 0 in a new cluster
    public ClockHistory with(Sample sample, long limitMillis) {
        long oracle = sample.oracleMillis();
        long skipped = limitMillis == 0 ? 0 : oracle - limitMillis;
        List<Period> changed = new ArrayList<>(skews);
        if (sample.isSkewed()) {
            // It began at some moment since the last sample. A clock that was set back shows
            // earlier times a second time.
            long from = Math.min(sampledMillis, sample.isDisputed() ? OPEN : sample.wallMillis());
            while (!changed.isEmpty() && changed.getLast().untilMillis() >= from) {
                from = Math.min(from, changed.removeLast().fromMillis());
            }
            changed.add(new Period(from, OPEN));
        } else if (!changed.isEmpty() && changed.getLast().untilMillis() == OPEN) {
            long until = Math.max(oracle, sample.wallMillis());
            changed.add(new Period(changed.removeLast().fromMillis(), until));
        } else if (sampledMillis == 0 && skipped > TOLERANCE_MILLIS) {
            // Without a history, an outage looks the same as an oracle that had been lagging.
            changed.add(new Period(0, oracle));
        }
        if (changed.size() > SKEWS_MAX) {
            Period oldest = changed.removeFirst();
            changed.set(0, new Period(oldest.fromMillis(), changed.getFirst().untilMillis()));
        }
        return new ClockHistory(
                changed,
                skipped >= OUTAGE_MILLIS_MIN ? new Period(limitMillis, oracle) : lastOutage,
                Math.max(sampledMillis, oracle));
    }

    public void write(ByteWriter out) {
        Codecs.of(ClockHistory.class).write(this, out);
    }

    public static ClockHistory read(ByteReader in) {
        return Codecs.of(ClockHistory.class).read(in);
    }
}
