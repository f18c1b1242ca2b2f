package io.quorate.tso.internal;

import io.quorate.tso.internal.ClockHistory.Period;
import java.util.ArrayList;
import java.util.List;

/// Measures the time that the cluster has run: the oracle's time without its jumps. A jump follows
/// an outage or a step of the clocks. All times are the oracle's, in milliseconds since 1970.
///
/// Where the record is incomplete, it understates the time that has run.
///
/// @param jumps the periods that do not count; disjoint and ascending
public record RunningTime(List<Period> jumps) {
    public static final RunningTime UNBROKEN = new RunningTime(List.of());

    private static final int JUMPS_MAX = 256;

    public RunningTime {
        jumps = List.copyOf(jumps);
    }

    /// Derives the measure from a history, which has only the last jump. No earlier time counts.
    public static RunningTime of(ClockHistory history) {
        long resumedMillis = history.lastOutage().untilMillis();
        return resumedMillis == 0 ? UNBROKEN : UNBROKEN.with(new Period(0, resumedMillis));
    }

    /// Adds the newest jump. To make room, it moves the oldest jump up to the second, which keeps
    /// the sum of their lengths.
    public RunningTime with(Period jump) {
        List<Period> all = new ArrayList<>(jumps);
        all.add(jump);
        if (all.size() > JUMPS_MAX) {
            Period oldest = all.removeFirst();
            Period second = all.getFirst();
            long lengthMillis = oldest.untilMillis() - oldest.fromMillis();
            all.set(0, new Period(second.fromMillis() - lengthMillis, second.untilMillis()));
        }
        return new RunningTime(all);
    }

    /// Returns how long the cluster ran between two times; zero if the second is earlier.
    public long between(long fromMillis, long untilMillis) {
        long ranMillis = Math.max(0, untilMillis - fromMillis);
        for (Period jump : jumps) {
            long overlapMillis =
                    Math.min(untilMillis, jump.untilMillis())
                            - Math.max(fromMillis, jump.fromMillis());
            ranMillis -= Math.max(0, overlapMillis);
        }
        return ranMillis;
    }

    /// Returns the time since which the cluster has run for `ranMillis`; zero if it is younger.
    public long before(long nowMillis, long ranMillis) {
        long beganMillis = nowMillis - ranMillis;
        for (Period jump : jumps.reversed()) {
            if (jump.fromMillis() < nowMillis && jump.untilMillis() > beganMillis) {
                beganMillis -= Math.min(nowMillis, jump.untilMillis()) - jump.fromMillis();
            }
        }
        return Math.max(0, beganMillis);
    }

    /// Returns the start of the first jump within the last `ranMillis` of running time, or
    /// `nowMillis` if there was none.
    public long firstStopWithin(long nowMillis, long ranMillis) {
        long beganMillis = before(nowMillis, ranMillis);
        return jumps.stream()
                .filter(jump -> jump.untilMillis() > beganMillis)
                .mapToLong(Period::fromMillis)
                .reduce(nowMillis, Math::min);
    }
}
