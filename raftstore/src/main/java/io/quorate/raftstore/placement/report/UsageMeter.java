package io.quorate.raftstore.placement.report;

import io.quorate.common.env.usage.ResourceUse;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Turns one reading per round into a node's [Usage]. Rounds before the first count as idle. Owned by one thread.
///
/// The log's disk is not measured: under group commit it is always busy, and followers write the same log.
public final class UsageMeter {
    private static final int RECENT_ROUNDS = 5;
    private static final int STEADY_ROUNDS = 10;
    private static final int KEPT_ROUNDS = 30;

    /// Cache misses make a node short only over this many rounds, since a cache that fills misses too.
    private static final int MISSING_ROUNDS = 60;

    /// This many slow reads in flight count as full use of the cache. The disk could serve more, but
    /// requests then wait for data that other nodes have room to cache. One scan has fewer.
    private static final int MISSES_IN_FLIGHT_MAX = 5;

    private static final double NANOS_PER_SECOND = 1e9;

    /// On a host that others keep busy, a node that uses less than this percentage has nothing worth moving.
    private static final int OWN_USE_MIN = 20;

    /// The loops that every request passes, by whether their work moves with leaders. Each can use one processor at most.
    private static final Pattern LEADER_LOOPS = Pattern.compile("(client-io|peer-io|raft)-\\d+");

    private static final Pattern REPLICA_LOOPS = Pattern.compile("raft-apply-\\d+|raft-log");

    /// Newest first.
    private final Deque<Sample> samples = new ArrayDeque<>();

    private @Nullable Reading last;

    /// @param applyNanos for how long an applier has been busy so far
    /// @param missNanos the time so far of slow reads for requests
    /// @param loopNanos the CPU time so far of each loop, by its name
    /// @param statements of SQL clients so far
    /// @param load as [Greeting.Stats#load]
    public record Reading(
            long atNanos,
            ResourceUse machine,
            long applyNanos,
            long missNanos,
            Map<String, Long> loopNanos,
            long statements,
            long load) {}

    /// Uses are in percent, the others per second.
    private record Sample(
            double cpu,
            double hostCpu,
            double loop,
            double reads,
            double misses,
            double apply,
            double statements,
            long load) {
        double ofLeaders() {
            return Math.max(Math.max(cpu, loop), Math.max(reads, misses));
        }

        double disk() {
            return Math.max(Math.max(reads, misses), apply);
        }

        double ownBesideMisses() {
            return Math.max(Math.max(cpu, loop), Math.max(reads, apply));
        }

        double scarcestBesideMisses() {
            return Math.max(ownBesideMisses(), hostCpu);
        }

        double scarcest() {
            return Math.max(scarcestBesideMisses(), misses);
        }
    }

    public Usage add(Reading reading, boolean hasAmpleRoom, long pinnedLoad) {
        if (last != null && reading.atNanos() > last.atNanos()) {
            samples.addFirst(between(last, reading));
            if (samples.size() > MISSING_ROUNDS) {
                samples.removeLast();
            }
        }
        last = reading;

        return new Usage(
                reading.machine().processorSet(),
                reading.machine().processors(),
                recent(Sample::cpu),
                recent(Sample::disk),
                recent(Sample::scarcest),
                sustained(Sample::scarcest),
                sustained(Sample::ofLeaders),
                isShort(MISSING_ROUNDS, Sample::misses)
                        || (isShort(STEADY_ROUNDS, Sample::scarcestBesideMisses)
                                && recent(Sample::ownBesideMisses) >= OWN_USE_MIN),
                hasAmpleRoom,
                (long) Math.ceil(mean(KEPT_ROUNDS, Sample::load)),
                pinnedLoad,
                Math.round(mean(KEPT_ROUNDS, Sample::statements)),
                samples.stream().limit(STEADY_ROUNDS).filter(each -> each.statements() > 0).count()
                        == STEADY_ROUNDS);
    }

    private boolean isShort(int rounds, ToDoubleFunction<Sample> measure) {
        return recent(measure) >= Usage.SHORT
                && samples.size() >= rounds
                && mean(rounds, measure) >= Usage.SHORT;
    }

    /// The disk is the limit once as many reads are in flight as the node allows.
    private static Sample between(Reading before, Reading now) {
        double nanos = (double) (now.atNanos() - before.atNanos());
        ResourceUse machine = now.machine();
        double capacityNanos = nanos * machine.processors();
        return new Sample(
                percent(machine.cpuNanos() - before.machine().cpuNanos(), capacityNanos),
                100 * machine.hostCpu(),
                percent(busiestNanos(LEADER_LOOPS, before, now), nanos),
                percent(
                        machine.diskReadNanos() - before.machine().diskReadNanos(),
                        nanos * ResourceUse.DISK_READS_MAX),
                percent(now.missNanos() - before.missNanos(), nanos * MISSES_IN_FLIGHT_MAX),
                percent(
                        Math.max(
                                now.applyNanos() - before.applyNanos(),
                                busiestNanos(REPLICA_LOOPS, before, now)),
                        nanos),
                (double) (now.statements() - before.statements()) * NANOS_PER_SECOND / nanos,
                now.load());
    }

    private static long busiestNanos(Pattern names, Reading before, Reading now) {
        return now.loopNanos().entrySet().stream()
                .filter(loop -> names.matcher(loop.getKey()).matches())
                .mapToLong(loop ->
                        loop.getValue() - before.loopNanos().getOrDefault(loop.getKey(), 0L))
                .max()
                .orElse(0);
    }

    private static double percent(long usedNanos, double capacityNanos) {
        return Math.clamp(100 * (double) usedNanos / capacityNanos, 0, 100);
    }

    private int recent(ToDoubleFunction<Sample> measure) {
        return (int) Math.round(mean(RECENT_ROUNDS, measure));
    }

    private int sustained(ToDoubleFunction<Sample> measure) {
        return Math.max(recent(measure), (int) Math.round(mean(KEPT_ROUNDS, measure)));
    }

    private double mean(int rounds, ToDoubleFunction<Sample> measure) {
        return samples.stream().limit(rounds).mapToDouble(measure).sum() / rounds;
    }
}
