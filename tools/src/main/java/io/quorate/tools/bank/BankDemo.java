package io.quorate.tools.bank;

import io.quorate.tools.bank.BankConfig.TransactionMode;
import io.quorate.tools.bank.TransferLog.Fate;
import io.quorate.tools.bank.cluster.BankCluster;
import io.quorate.tools.bank.cluster.JdbcUrls;
import io.quorate.tools.bank.cluster.NodeProcesses;
import io.quorate.tools.bank.cluster.OtherCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One run of the bank demo.
public final class BankDemo {
    private static final int AUDITORS = 2;
    private static final long LOOK_MILLIS = 100;
    private static final long READY_SECONDS = 60;

    /// How long all threads together may take to end with the run, and how long the judge asks for
    /// outcomes: locks of a client that died with its node last 20 seconds.
    private static final long END_SECONDS = 45;

    private final BankConfig config;
    private final DemoNodes server;
    private final PrintWriter out;
    private final Bank bank;
    private final Tally tally = new Tally();
    private final TransferLog log = new TransferLog();
    private final Findings wrongTotals = new Findings();
    private final Findings unexpected = new Findings();
    private final Findings brokenThreads = new Findings();
    private final RunClock clock = new RunClock();
    private DemoNodes.@Nullable Console console;
    private boolean isQuorate;

    public BankDemo(BankConfig config, DemoNodes server, PrintWriter out) {
        this.config = config;
        this.server = server;
        this.out = out;
        bank = new Bank(config.accounts(), config.hotAccount(), config.workers());
    }

    /// Starts what is to be started, runs, judges, and says whether the books balance.
    public boolean run() {
        Path given = config.data();
        if (given != null || !config.urls().isEmpty()) {
            return runOn(given == null ? Path.of("") : given);
        }
        Path temporary = temporaryDirectory();
        try {
            return runOn(temporary);
        } finally {
            delete(temporary);
        }
    }

    /// Ends the run early, from any thread. The books are checked as usual.
    public void finish() {
        clock.end();
    }

    private boolean runOn(Path data) {
        try {
            Verdict verdict =
                    config.fault() == null ? runSound(data) : runBroken(data, config.fault());
            verdict.print(out, tally, log);
            return verdict.holds();
        } catch (SQLException e) {
            throw new IllegalStateException("the demo cannot go on: " + e.getMessage(), e);
        }
    }

    private Verdict runSound(Path data) throws SQLException {
        try (BankCluster cluster = openCluster(data, null)) {
            createBank(cluster);
            return serve(cluster);
        }
    }

    /// Sound nodes make the tables, then broken nodes take over their data: it is the transfers that
    /// are to be damaged, not the catalog.
    private Verdict runBroken(Path data, String fault) throws SQLException {
        for (int index = 0; index < config.nodes(); index++) {
            server.allowFaults(
                    config.hasProcesses()
                            ? NodeProcesses.directoryOf(data, index)
                            : server.embeddedDirectory(data, index));
        }
        try (BankCluster sound = openCluster(data, null)) {
            createBank(sound);
        }
        try (BankCluster broken = openCluster(data, fault)) {
            return serve(broken);
        }
    }

    /// Opens the cluster and waits until each node answers.
    private BankCluster openCluster(Path data, @Nullable String fault) {
        BankCluster cluster = newCluster(data.toAbsolutePath(), fault);
        try {
            cluster.urls().forEach(url -> JdbcUrls.awaitRow(url, "SELECT 1", READY_SECONDS));
            return cluster;
        } catch (RuntimeException failed) {
            cluster.close();
            throw failed;
        }
    }

    private BankCluster newCluster(Path data, @Nullable String fault) {
        if (!config.urls().isEmpty()) {
            return new OtherCluster(config.urls());
        }
        if (config.hasProcesses()) {
            return new NodeProcesses(
                    arguments -> NodeProcesses.commandLine(server.mainClass(), arguments),
                    config.nodes(),
                    data,
                    fault,
                    config.injectsFaults(),
                    config.firstPgPort());
        }
        return server.embed(config.nodes(), data, fault);
    }

    private void createBank(BankCluster cluster) throws SQLException {
        try (Connection connection = Bank.connect(cluster.urls().getFirst())) {
            isQuorate = Bank.isQuorate(connection);
            if (!isQuorate && config.modes().contains(TransactionMode.OPTIMISTIC)) {
                throw new IllegalStateException(
                        "only Quorate has optimistic transactions; add --mode pessimistic for this server");
            }
            bank.create(connection, isQuorate);
        }
    }

    private Verdict serve(BankCluster cluster) {
        out.println("The bank opens on " + cluster.description() + ".");
        out.flush();
        List<Pools> pools = new ArrayList<>();
        int clients = config.workers() + AUDITORS;
        for (TransactionMode mode : config.modes()) {
            pools.add(
                    new Pools(
                            cluster.urls(), isQuorate ? mode : null, config.isolation(), clients));
        }
        try {
            runThreads(cluster, pools);
            return judge(cluster, pools.getFirst());
        } finally {
            pools.forEach(Pools::close);
            if (console != null) {
                console.close();
            }
        }
    }

    private void runThreads(BankCluster cluster, List<Pools> pools) {
        List<Thread> threads = new ArrayList<>();
        for (int worker = 0; worker < config.workers(); worker++) {
            Pools ofItsMode = pools.get(worker % pools.size());
            threads.add(start("worker-" + worker, worker(worker, ofItsMode)));
        }
        Auditor shown = auditor(pools.getFirst());
        threads.add(start("auditor-0", shown));
        for (int auditor = 1; auditor < AUDITORS; auditor++) {
            threads.add(start("auditor-" + auditor, auditor(pools.getFirst())));
        }
        List<String> withMetrics = isQuorate ? cluster.urls() : List.of();
        threads.add(start("live-line", new LiveLine(out, withMetrics, tally, shown, clock)));
        if (cluster instanceof NodeProcesses nodes) {
            FaultSchedule faults = new FaultSchedule(nodes, config.outages(), log, tally, clock);
            threads.add(start("outages", faults));
            if (config.console()) {
                LiveBank live = new LiveBank(bank, nodes, faults, tally, shown, wrongTotals, clock);
                threads.add(start("samples", live::sample));
                console = server.serve(live);
                out.println("Watch it and disrupt its nodes at " + console.url());
                out.flush();
            }
        }
        awaitEnd(cluster);
        clock.end();
        if (!cluster.halts().isEmpty()) {
            // Whoever waits for an answer now may wait for a node that is gone.
            pools.forEach(Pools::close);
        }
        long deadline = deadline();
        threads.forEach(thread -> join(thread, deadline));
    }

    private static long deadline() {
        return System.nanoTime() + TimeUnit.SECONDS.toNanos(END_SECONDS);
    }

    /// Until the time is up or a node ended by itself: what comes after that shows nothing more.
    private void awaitEnd(BankCluster cluster) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(config.seconds());
        while (System.nanoTime() < end && cluster.halts().isEmpty() && !isFaultShown()) {
            if (clock.isOverWithin(LOOK_MILLIS)) {
                return;
            }
        }
    }

    /// Whether an audit has caught the injected fault. A run that is watched in the console goes on.
    private boolean isFaultShown() {
        return config.fault() != null && !config.console() && wrongTotals.count() > 0;
    }

    private TransferWorker worker(int number, Pools pools) {
        return new TransferWorker(number, bank, pools, log, tally, unexpected, clock);
    }

    private Auditor auditor(Pools pools) {
        return new Auditor(bank, pools, tally, wrongTotals, unexpected, clock);
    }

    /// A thread that ends by an exception is part of the verdict: what it met cannot be.
    private Thread start(String name, Runnable body) {
        return Thread.ofPlatform()
                .name("bank-" + name)
                .daemon()
                .uncaughtExceptionHandler(
                        (thread, failure) -> brokenThreads.add(name + ": " + failure.getMessage()))
                .start(body);
    }

    private void join(Thread thread, long deadline) {
        try {
            thread.join(Duration.ofNanos(deadline - System.nanoTime()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (thread.isAlive()) {
            brokenThreads.add(thread.getName() + " does not end");
        }
    }

    private void settleTheRest(Pools pools) {
        Settlement settlement = new Settlement(bank, pools, log);
        long deadline = deadline();
        log.fates().entrySet().stream()
                .filter(entry -> entry.getValue() == Fate.UNKNOWN)
                .map(Map.Entry::getKey)
                .forEach(id ->
                        settlement.settle(
                                new Transfer(id, 0, 0, 0), () -> System.nanoTime() - deadline > 0));
    }

    /// Settles what is open, adds up once more through every node, then compares ledger and balances.
    /// After a node ended by itself there may be nobody left to ask.
    private Verdict judge(BankCluster cluster, Pools pools) {
        Verdict verdict = new Verdict();
        Findings halts = new Findings();
        cluster.halts().forEach(halts::add);
        Findings unreadable = new Findings();
        if (halts.count() == 0) {
            try {
                settleTheRest(pools);
                addUpThroughEach(cluster.urls());
                readTheBooks(cluster.urls().getFirst(), verdict);
            } catch (SQLException e) {
                unreadable.add(String.valueOf(e.getMessage()));
            }
        }
        Findings idle = new Findings();
        if (tally.transfers.sum() == 0 || tally.audits.sum() == 0) {
            idle.add("nothing was transferred or nothing was audited, so nothing is shown");
        }
        verdict.check("every total was " + bank.total(), wrongTotals);
        verdict.check("the books could be read at the end", unreadable);
        verdict.check("no node ended by itself", halts);
        verdict.check("work was done", idle);
        verdict.check("no statement failed for no good reason", unexpected);
        verdict.check("the demo's own threads ended well", brokenThreads);
        return verdict;
    }

    private void addUpThroughEach(List<String> urls) throws SQLException {
        for (String url : urls) {
            try (Connection connection = snapshot(url)) {
                long total = bank.audit(connection).sum();
                if (total != bank.total()) {
                    wrongTotals.add("at the end %d instead of %d".formatted(total, bank.total()));
                }
            }
        }
    }

    private void readTheBooks(String url, Verdict verdict) throws SQLException {
        try (Connection connection = snapshot(url)) {
            List<Transfer> ledger = bank.ledger(connection);
            verdict.checkLedger(log, ledger);
            verdict.checkBalances(bank.allBalances(connection), ledger, Bank.OPENING_BALANCE);
        }
    }

    private static Connection snapshot(String url) throws SQLException {
        Connection connection = Bank.connect(url);
        connection.setAutoCommit(false);
        connection.setReadOnly(true);
        connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
        return connection;
    }

    private static Path temporaryDirectory() {
        try {
            return Files.createTempDirectory("quorate-bank");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void delete(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
