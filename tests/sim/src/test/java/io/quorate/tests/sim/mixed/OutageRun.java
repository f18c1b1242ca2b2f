package io.quorate.tests.sim.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sim.SimMachine;
import io.quorate.sim.SimRandom;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.backup.BackupCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// A client counts up and notes the wall time of each count, while the whole cluster stops for up to a day and clocks
/// go wrong. Reads and restores as of a noted time must find its count. They may be refused only once a majority of the
/// running nodes has had no true, steady clock.
final class OutageRun {
    private static final int ROUNDS = 4;
    private static final Duration KEPT = Duration.ofDays(30);
    private static final long HOUR_MILLIS = 3_600_000;

    /// A time may stand for a moment up to two seconds earlier, after a change of the oracle's leader.
    private static final Duration SETTLING = Duration.ofMillis(2_100);

    private final BackupCluster cluster;
    private final Path directory;
    private final SimRandom random;
    private final List<SimMachine> machines;
    private final List<Mark> marks = new ArrayList<>();
    private final List<String> events = new ArrayList<>();
    private boolean mayRefuse;

    private record Mark(Instant time, int count) {}

    private OutageRun(BackupCluster cluster, Path directory) {
        this.cluster = cluster;
        this.directory = directory;
        random = cluster.world.random("outages");
        List<SimMachine> all = Cluster.NODES.stream().map(cluster.world::machine).toList();
        int first = random.nextInt(all.size());
        // Only the first one's clock ever goes wrong alone.
        machines = List.of(all.get(first), all.get((first + 1) % 3), all.get((first + 2) % 3));
    }

    static void run(long seed, Path directory) {
        OutageRun run;
        try (BackupCluster source = new BackupCluster(seed, 0)) {
            run = new OutageRun(source, directory);
            run.record();
        }
        Mark mark = run.marks.get(run.random.nextInt(run.marks.size()));
        try (BackupCluster target = new BackupCluster(seed, (int) KEPT.toDays())) {
            target.client(() ->
                    run.judge(
                            "a restore",
                            mark,
                            () -> {
                                target.restoreTo(directory, mark.time());
                                return target.sql("SELECT n FROM counter");
                            }));
        }
    }

    private void record() {
        cluster.client(() -> {
            cluster.sql(
                    "CREATE TABLE counter (id int PRIMARY KEY, n int); INSERT INTO counter VALUES (1, 0)");
            return cluster.backup(directory, false, KEPT);
        });
        for (int round = 0; round < ROUNDS; round++) {
            disturb();
            mark();
            mark();
            if (!machines.getLast().up()) {
                machines.getLast().restart();
                // Its clock counts once the others have probed it.
                cluster.world.runFor(SETTLING);
            }
        }
        count(-1);
        cluster.world.runFor(SETTLING);
        for (Mark mark : marks) {
            String query = "SELECT n FROM counter AS OF SYSTEM TIME '%s'".formatted(mark.time());
            cluster.client(
                    () -> judge("a read", mark, () -> cluster.retry(() -> cluster.sql(query))));
        }
        // Last, because it ends the first backup's hold on the history.
        cluster.client(() -> cluster.backup(directory, true, KEPT));
    }

    private void disturb() {
        long stepMillis = random.between(10_000, 5 * HOUR_MILLIS) * (random.chance(0.5) ? 1 : -1);
        if (random.chance(0.3)) {
            events.add("one clock steps by " + Duration.ofMillis(stepMillis));
            machines.getFirst().clock().jumpMillis(stepMillis);
        } else if (random.chance(0.1)) {
            events.add("all clocks step by " + Duration.ofMillis(stepMillis));
            machines.forEach(machine -> machine.clock().jumpMillis(stepMillis));
            mayRefuse = true;
        }
        if (random.chance(0.8)) {
            Duration outage =
                    Duration.ofMillis(
                            random.between(1, random.chance(0.3) ? 60_000 : 24 * HOUR_MILLIS));
            int back = random.chance(0.2) ? 2 : 3;
            events.add(back + " nodes start after " + outage);
            machines.forEach(random.chance(0.5) ? SimMachine::kill : SimMachine::losePower);
            cluster.world.runFor(outage);
            machines.subList(0, back).forEach(SimMachine::restart);
        }
        long offsetMillis = machines.getFirst().clock().wallMillis() - wallTime().toEpochMilli();
        mayRefuse |= Math.abs(offsetMillis) > 1_000 && !machines.getLast().up();
    }

    private void mark() {
        int count = marks.size() + 1;
        count(count);
        cluster.world.runFor(SETTLING);
        marks.add(new Mark(wallTime(), count));
        cluster.world.runFor(Duration.ofMillis(random.between(20, 1_000)));
    }

    private void count(int count) {
        String update = "UPDATE counter SET n = %d WHERE id = 1".formatted(count);
        cluster.client(() -> cluster.retry(() -> cluster.sql(update)));
    }

    private Instant wallTime() {
        return Instant.ofEpochMilli(machines.get(1).clock().wallMillis());
    }

    private boolean judge(String what, Mark mark, Supplier<List<String>> answer) {
        try {
            assertThat(answer.get())
                    .as("%s as of %s, after %s", what, mark.time(), events)
                    .containsExactly(String.valueOf(mark.count()));
        } catch (QuorateException error) {
            boolean isRefusal =
                    error.code() == ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE
                            || error.code() == ErrorCode.INVALID_PARAMETER_VALUE;
            if (!isRefusal || !mayRefuse) {
                throw new AssertionError(
                        "%s as of %s fails after %s".formatted(what, mark.time(), events), error);
            }
        }
        return true;
    }
}
