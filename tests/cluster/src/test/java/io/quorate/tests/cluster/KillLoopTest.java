package io.quorate.tests.cluster;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tools.bank.cluster.JdbcUrls;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Nodes are killed as by `kill -9` while clients write, again and again. After each restart the killed
/// node shows every write that happened, once.
@Scaled
final class KillLoopTest {
    private static final int NODES = 3;
    private static final int WRITES_MAX = 150;
    private static final long READY_SECONDS = 90;

    /// The first of so many cycles kills all nodes at once, the second kills its victim again while it
    /// starts.
    private static final int SPECIAL_EVERY = 5;

    private final Random random = new Random(0);
    private final List<Long> restartMillis = new ArrayList<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory = Path.of("");

    @Test
    void writesSurviveKillsOnce() throws IOException, SQLException, InterruptedException {
        try (NodeProcesses nodes =
                        new NodeProcesses(QuorateCommand.class.getName(), NODES, directory, null);
                Workload workload = new Workload(nodes.urls(), directory.resolve("acknowledged"))) {
            for (int cycle : Seeds.from(1, 1, 200)) {
                random.setSeed(new SplittableRandom(cycle).nextLong());
                int victim = random.nextInt(NODES);
                workload.start();
                workload.awaitWrites(random.nextInt(WRITES_MAX));
                kill(nodes, victim, cycle, workload);
                restart(nodes, victim);
                workload.stop();
                workload.check(nodes.urls().get(victim));
            }
            report(workload);
        }
    }

    private void kill(NodeProcesses nodes, int victim, int cycle, Workload workload) {
        if (cycle % SPECIAL_EVERY == 1) {
            IntStream.range(0, NODES).forEach(nodes::kill);
            IntStream.range(0, NODES).filter(node -> node != victim).forEach(nodes::restart);
            return;
        }
        nodes.kill(victim);
        workload.awaitWrites(random.nextInt(WRITES_MAX));
        if (cycle % SPECIAL_EVERY == 2) {
            nodes.restart(victim);
            workload.awaitWrites(random.nextInt(WRITES_MAX));
            nodes.kill(victim);
        }
    }

    private void restart(NodeProcesses nodes, int victim) {
        long start = System.nanoTime();
        nodes.restart(victim);
        JdbcUrls.awaitRow(nodes.urls().get(victim), "SELECT id FROM public.counter", READY_SECONDS);
        restartMillis.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
    }

    private void report(Workload workload) {
        List<Long> sorted = restartMillis.stream().sorted().toList();
        System.out.printf(
                "%d cycles: %d acknowledged writes, none lost, none applied twice; %d answers lost; a"
                        + " killed node answers after %d ms (median; longest %d ms)%n",
                sorted.size(),
                workload.acknowledged(),
                workload.unanswered(),
                sorted.get(sorted.size() / 2),
                sorted.getLast());
    }
}
