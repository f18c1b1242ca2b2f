package io.quorate.server.cli;

import io.quorate.common.env.Env;
import io.quorate.common.env.MachineDisk;
import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.internal.recovery.StoreIdentity;
import io.quorate.region.internal.recovery.KeyChange.Fate;
import io.quorate.server.cli.discovery.Addresses;
import io.quorate.server.net.LocalHub;
import io.quorate.server.node.NodeFaults;
import io.quorate.server.node.QuorateNode;
import io.quorate.server.node.SharedHeap;
import io.quorate.server.recovery.Journal;
import io.quorate.server.recovery.Recovery;
import io.quorate.server.recovery.RecoveryPlan;
import io.quorate.server.recovery.Survivor;
import io.quorate.server.recovery.TargetDirectory;
import io.quorate.sql.internal.recovery.TableChecks;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `quorate recover`. It opens no port: the new node runs only for the check of its tables, without a network.
@Command(
        name = "recover",
        description =
                "Makes a new cluster from the surviving data directories after a majority is lost for good.",
        mixinStandardHelpOptions = true)
final class RecoverCommand implements Callable<Integer> {
    private static final String CONFIRMATION = "recover";
    private static final int EXIT_TABLES_FAIL = 4;
    private static final int PROGRESS_LINES = 20;
    private static final Duration READY_WITHIN = Duration.ofMinutes(10);

    @Spec private @Nullable CommandSpec spec;

    @Parameters(
            paramLabel = "DIRECTORY",
            arity = "1..*",
            description = "the data directories of all surviving nodes, which must be stopped")
    private List<Path> directories = new ArrayList<>();

    @Option(
            names = "--into",
            paramLabel = "DIR",
            required = true,
            description = "a new directory for the data of the new cluster's first node")
    private Path into = Path.of("");

    @Option(names = "--plan", description = "only show what would be kept and lost")
    private boolean onlyPlans;

    @Option(names = "--yes", description = "do not ask for a confirmation")
    private boolean isConfirmed;

    @Option(
            names = "--keep-latest",
            description =
                    "also keep what was committed after the last consistent state, though transactions may be kept in part")
    private boolean keepsLatest;

    @Option(names = "--skip-check", description = "do not check the tables afterwards")
    private boolean skipsCheck;

    private final LocalHub noNetwork = new LocalHub();
    private int passed;
    private int failed;

    @Override
    public Integer call() throws IOException {
        if (onlyPlans && isConfirmed) {
            throw new IllegalStateException("give --plan or --yes, not both");
        }
        List<NodeId> nodes = new ArrayList<>();
        for (Path directory : directories) {
            nodes.add(Recovery.identityOf(directory.toString(), new MachineDisk(directory)).node());
        }
        try (TargetDirectory target = new TargetDirectory(into, directories)) {
            Journal journal = Journal.read(target.disk());
            if (journal != null && journal.step() == Journal.Step.DONE) {
                throw new IllegalStateException(
                        into
                                + " holds a finished recovery; start its node, or recover into a new directory");
            }
            if (journal == null || journal.step() == Journal.Step.COPYING) {
                journal = recover(target, nodes, journal != null);
                if (journal == null) {
                    return 0;
                }
                target.deleteScratch();
            } else if (onlyPlans) {
                say("The data is copied; only the check of the tables is left.");
                return 0;
            }
            if (skipsCheck) {
                report(target, "The tables were not checked.");
            } else {
                check(target, journal);
            }
            journal.save(target.disk(), Journal.Step.DONE);
            sayNextSteps(journal.node());
            return failed == 0 ? 0 : EXIT_TABLES_FAIL;
        }
    }

    /// Null if only the plan was asked for.
    private @Nullable Journal recover(TargetDirectory target, List<NodeId> nodes, boolean resumes)
            throws IOException {
        List<Survivor> survivors = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            Path directory = directories.get(i);
            NodeId node = nodes.get(i);
            survivors.add(
                    new Survivor(
                            directory.toString(),
                            envOf(node, directory),
                            () -> target.openCopyOf(directory, node)));
        }
        try (Recovery recovery = new Recovery(survivors, keepsLatest)) {
            RecoveryPlan plan = recovery.plan();
            NodeId node = recovery.newNode(target.disk());
            if (resumes) {
                say(
                        "The recovery into "
                                + into
                                + " was interrupted; its plan is in "
                                + target.reportFile()
                                + ".");
            } else {
                showPlan(target, plan, node);
            }
            if (onlyPlans) {
                return null;
            }
            if (!resumes && !isConfirmed) {
                confirm();
            }
            int count = plan.regions().regionCount();
            return recovery.carryOut(
                    envOf(node, target.path()),
                    target::openEngine,
                    copied -> {
                        if (copied == count || copied % (1 + count / PROGRESS_LINES) == 0) {
                            say("copied " + copied + " of " + count + " regions");
                        }
                    });
        }
    }

    private void showPlan(TargetDirectory target, RecoveryPlan plan, NodeId node)
            throws IOException {
        Map<Fate, SortedMap<String, Long>> counts;
        try (Writer changes = Files.newBufferedWriter(target.changesFile())) {
            counts = plan.listChanges(changes);
        }
        Files.deleteIfExists(target.reportFile());
        for (String line : plan.describe(counts)) {
            report(target, line);
        }
        if (!counts.isEmpty()) {
            report(target, "Each of these rows is listed in " + target.changesFile() + ".");
        }
        report(
                target,
                "%s becomes node %d, the only node of the new cluster. All former nodes are removed: the directories given here keep their data, but cannot start again."
                        .formatted(into, node.value()));
    }

    private void confirm() throws IOException {
        say("The lost nodes must never run again. Type \"" + CONFIRMATION + "\" to go on:");
        String answer =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                        .readLine();
        if (answer == null || !answer.strip().equals(CONFIRMATION)) {
            throw new IllegalStateException(
                    "not confirmed; the surviving directories are as they were");
        }
    }

    private void check(TargetDirectory target, Journal journal) {
        NodeId id = journal.node().node();
        try (QuorateNode node =
                new QuorateNode(
                        envOf(id, target.path()),
                        journal.node().clusterId(),
                        List.of(id),
                        NodeFaults.NONE,
                        SharedHeap.of(1))) {
            Running.awaitReady(node, READY_WITHIN);
            TableChecks.run(node.monitor().sql(), result -> note(target, result));
        } catch (QuorateException e) {
            throw e.withHint(
                    "The data is copied. Run the command again, with --skip-check to finish without the check.");
        }
        report(target, "Checked the tables: %d passed, %d failed.".formatted(passed, failed));
    }

    private void note(TargetDirectory target, TableChecks.Result result) {
        QuorateException failure = result.failure();
        if (failure == null) {
            passed++;
            return;
        }
        failed++;
        report(
                target,
                RecoveryPlan.escape(
                        "FAILED: %s: %s %s%s"
                                .formatted(
                                        result.name(),
                                        failure.sqlState(),
                                        failure.message(),
                                        failure.detail() == null ? "" : ". " + failure.detail())));
    }

    private void sayNextSteps(StoreIdentity node) {
        String cluster = " --cluster NAME";
        if (node.clusterId() == Addresses.clusterId("quorate")) {
            cluster = "";
        } else if (node.clusterId() == Addresses.clusterId("local")) {
            cluster = " --cluster local";
        }
        say(
                "Recovered. Start node %d, at the address of a former node if you can:"
                        .formatted(node.node().value()));
        say("  quorate node --data " + into + " --listen HOST:PORT" + cluster);
        say(
                "It has the only replica of the data. Add two nodes with --join, and take a full backup.");
    }

    private Env envOf(NodeId node, Path directory) {
        return MachineEnv.of(node, directory.toAbsolutePath(), noNetwork.join(node), new Running());
    }

    /// Also keeps the line in the new directory.
    private void report(TargetDirectory target, String line) {
        say(line);
        try {
            Files.writeString(
                    target.reportFile(),
                    line + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND,
                    StandardOpenOption.SYNC);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void say(String line) {
        PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
        out.println(line);
        out.flush();
    }
}
