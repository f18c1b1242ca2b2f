package io.quorate.tests.sim.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.sim.LinkQuality;
import io.quorate.sim.SimMachine;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Writers change rows under a shared table lock or advisory lock, and guards read them repeatedly under the exclusive
/// one. Now and then a writer's messages are delayed and its node freezes until its locks are revoked. A guard that
/// commits must have seen no change.
///
/// Each node writes a row in a region of its own, which others only read by key: any request with a timestamp there
/// would stop a late commit, and hide a fault of the locks.
final class GuardedRowsRun {
    private static final Duration LENGTH = Duration.ofSeconds(50);
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final SimWorld world;
    private final boolean isAdvisory;

    /// A silent node's locks are revoked at most this much later.
    private final long revocationMillis;

    private boolean isFreezing;
    private int checked;

    private GuardedRowsRun(SimWorld world) {
        this.world = world;
        isAdvisory = world.seed() % 2 == 1;
        revocationMillis = isAdvisory ? 8_000 : 2_500;
    }

    static void run(Clients clients) {
        clients.alone(sql ->
                sql.run(
                        "CREATE TABLE guarded (id int PRIMARY KEY, n int)"
                                + "; INSERT INTO guarded SELECT generate_series(0, 4), 0"
                                + "; ALTER TABLE guarded SPLIT AT (1), (2), (3), (4)"));
        clients.maybeSetReference("guarded");
        GuardedRowsRun run = new GuardedRowsRun(clients.world);
        clients.start(3, run::write);
        clients.start(3, run::guard);
        clients.runFor(LENGTH);
        assertThat(run.checked).as("guards that committed").isPositive();
    }

    private void write(Connection sql) {
        // A second row makes it an async commit, which sends a notice.
        String update =
                "UPDATE guarded SET n = n + 1 WHERE id = "
                        + sql.env.node().value()
                        + sql.oneOf("", " OR id = 0");
        boolean inBlock = sql.random.chance(0.8);
        if (isAdvisory) {
            sql.run(
                    inBlock
                            ? "BEGIN; SELECT pg_advisory_xact_lock_shared(1)"
                            : "SELECT pg_advisory_lock_shared(1)");
        } else if (inBlock) {
            sql.run("BEGIN");
        }
        if (inBlock) {
            sql.run(update);
        }
        if (!isFreezing && sql.random.chance(0.7)) {
            freeze(sql.env.node(), sql.random);
        }
        sql.run(inBlock ? "COMMIT" : update);
        sql.pause(500);
    }

    /// What the node sends in the next moment arrives around the time at which it loses its locks.
    private void freeze(NodeId node, SimRandom random) {
        isFreezing = true;
        long delayNanos =
                random.between(revocationMillis - 500, revocationMillis + 500) * NANOS_PER_MILLI;
        LinkQuality slow = new LinkQuality(delayNanos, delayNanos + NANOS_PER_MILLI, 0, 0, 0, 0);
        Duration sending = Duration.ofNanos(random.between(1, 3 * NANOS_PER_MILLI));
        Duration frozen = Duration.ofNanos(delayNanos).plusMillis(random.between(1, 500));
        SimMachine machine = world.machine(node);
        Cluster.NODES.forEach(other -> world.network().quality(node, other, slow));
        world.after(
                sending,
                () -> {
                    machine.pause();
                    world.network().heal();
                });
        world.after(frozen, machine::resume);
        world.after(frozen.plusSeconds(1), () -> isFreezing = false);
    }

    private void guard(Connection sql) {
        sql.pause(2_000);
        sql.run(
                isAdvisory
                        ? sql.oneOf(
                                "BEGIN; SELECT pg_advisory_xact_lock(1)",
                                "SELECT pg_advisory_lock(1); BEGIN")
                        : "BEGIN; LOCK guarded IN " + sql.oneOf("SHARE", "EXCLUSIVE") + " MODE");
        List<String> before = read(sql);
        sql.pause(1_000);
        List<String> after = read(sql);
        sql.run("COMMIT");
        assertThat(after).as("rows changed under a lock: %s", sql).isEqualTo(before);
        checked++;
    }

    private static List<String> read(Connection sql) {
        List<String> rows = new ArrayList<>();
        for (NodeId node : Cluster.NODES) {
            rows.addAll(sql.run("SELECT n FROM guarded WHERE id = " + node.value()));
        }
        return rows;
    }
}
