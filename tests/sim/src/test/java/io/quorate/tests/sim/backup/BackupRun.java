package io.quorate.tests.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Tasks;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.server.backup.BackupLocation;
import io.quorate.server.backup.encryption.BackupKeys;
import io.quorate.server.backup.format.StoredBackup;
import io.quorate.server.backup.schedule.BackupSchedule;
import io.quorate.server.backup.storage.BackupStorage;
import io.quorate.server.backup.storage.Folder;
import io.quorate.sim.FaultKind;
import io.quorate.sim.FaultPlan;
import io.quorate.sim.Faults;
import io.quorate.sim.SimRandom;
import io.quorate.tests.sim.Cluster;
import io.quorate.tso.api.Timestamp;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One seed: a chain of backups is taken under faults while a bank runs and a client changes rows and schema. Restores
/// to random times, also under faults, must equal what was recorded then.
///
/// The backups come from commands, or from a schedule that merges them, takes full ones beside them
/// and expires them. Regions split and merge meanwhile, and a schedule's cluster also loses a disk.
final class BackupRun {
    private static final int ACCOUNTS = 12;
    private static final int TELLERS = 2;
    private static final int RESTORES = 2;
    private static final Duration FAULTY = Duration.ofSeconds(15);
    private static final String SWEPT = "quorate_region_swept_versions_total";

    private final BackupCluster source;
    private final Path directory;
    private final SimRandom random;
    private final List<Mark> marks = new ArrayList<>();
    private final List<Timestamp> backups = new ArrayList<>();
    private final Set<String> begun = new TreeSet<>();
    private final Set<String> committed = new TreeSet<>();
    private boolean isOver;

    /// How long a schedule keeps its backups; null if commands take them.
    private @Nullable Duration retention;

    /// The state at a timestamp.
    ///
    /// @param committed transfers that were acknowledged before it was drawn
    /// @param begun transfers that were begun when it had been drawn
    private record Mark(
            Timestamp at, List<String> dump, Set<String> committed, Set<String> begun) {}

    private BackupRun(BackupCluster source, Path directory) {
        this.source = source;
        this.directory = directory;
        random = source.world.random("run");
    }

    static void run(long seed, Path directory) {
        BackupRun run;
        try (BackupCluster source = new BackupCluster(seed, 0)) {
            run = new BackupRun(source, directory);
            if (seed % 2 == 1) {
                source.bucket =
                        _ ->
                                new BackupLocation(
                                        new UnlockedStorage(directory, (_, _) -> {}),
                                        BackupKeys.NONE);
            }
            source.client(run::record);
        }
        for (int restore = 0; restore < RESTORES; restore++) {
            run.restore();
        }
    }

    static void runScheduled(long seed, Path directory) {
        BackupRun run;
        try (BackupCluster source = new BackupCluster(seed, 0)) {
            run = new BackupRun(source, directory);
            run.retention = Duration.ofSeconds(run.random.between(8, 16));
            source.bucket =
                    _ ->
                            new BackupLocation(
                                    new UnlockedStorage(directory, (_, _) -> {}), BackupKeys.NONE);
            source.client(run::record);
        }
        for (int restore = 0; restore <= RESTORES; restore++) {
            run.restore();
        }
    }

    private boolean record() {
        source.retry(() ->
                source.sql(
"""
BEGIN; CREATE TABLE account (id INT PRIMARY KEY, balance INT);
INSERT INTO account SELECT generate_series(1, %d), 0;
CREATE TABLE ledger (number SERIAL PRIMARY KEY, name TEXT UNIQUE, payer INT, payee INT); COMMIT\
"""
                                .formatted(ACCOUNTS)));
        source.retry(() -> source.sql("ALTER TABLE account SPLIT AT (4), (8)"));
        for (int teller = 0; teller < TELLERS; teller++) {
            source.world.env().tasks().start("teller", this::transfer);
        }
        Tasks.Task changer = source.world.env().tasks().start("changer", this::change);
        if (retention != null) {
            // The world ends in the middle of whatever the schedule does, as a lost cluster would.
            followSchedule(retention);
            return true;
        }
        takeBackups();
        isOver = true;
        changer.join();
        return true;
    }

    /// Runs until merged backups have replaced their sources, and retention has deleted the first chain.
    private void followSchedule(Duration retained) {
        source.scheduleForGood(node ->
                new BackupSchedule(
                        UnlockedStorage.NAME,
                        () -> source.bucket.apply(node),
                        Duration.ofSeconds(1),
                        Duration.ofSeconds(8),
                        Duration.ofSeconds(4),
                        retained));
        startFaults(source, FAULTY);
        source.sleep(FAULTY.plusSeconds(4));
        await(() -> source.nodes().isOpen() && source.nodes().isWhole());
        source.nodes().loseDisk(source.world.machine(Cluster.NODES.get(random.nextInt(3))));
        await(() -> {
            List<StoredBackup> stored = stored();
            return source.nodes().everCounted("quorate_raftstore_snapshots_received_total") > 0
                    && source.nodes().everCounted("quorate_region_merges_total") > 0
                    && stored.stream().noneMatch(each -> each.files().folder().number() == 1)
                    && stored.stream().anyMatch(each -> each.kind() == Folder.Kind.CONCURRENT_FULL)
                    && stored.stream()
                            .anyMatch(each ->
                                    each.kind() == Folder.Kind.MERGED
                                            && stored.stream().noneMatch(each::replaces));
        });
        await(() -> {
            noteRetained(retained);
            return covered().size() >= 3;
        });
    }

    /// Notes the oldest time that retention has promised, and those of the backups after it.
    private void noteRetained(Duration retained) {
        List<StoredBackup> stored = stored();
        Timestamp newest =
                stored.stream()
                        .filter(each -> each.kind().isSequential())
                        .toList()
                        .getLast()
                        .manifest()
                        .at();
        // Faults may have outlasted the hold on the history, so that the schedule has started over.
        Timestamp oldest =
                stored.stream()
                        .filter(each -> each.kind() == Folder.Kind.FULL)
                        .map(each -> each.manifest().at())
                        .reduce(
                                Timestamp.of(newest.millis() - retained.toMillis() + 1, 0),
                                Timestamp::max);
        backups.clear();
        backups.add(oldest);
        stored.stream()
                .map(each -> each.manifest().at())
                .filter(at -> at.isAfter(oldest) && !at.isAfter(newest))
                .sorted()
                .forEach(backups::add);
    }

    private void await(BooleanSupplier condition) {
        for (int polls = 0; !condition.getAsBoolean(); polls++) {
            assertThat(polls)
                    .as("polls of %s", stored().stream().map(StoredBackup::path).toList())
                    .isLessThan(240);
            source.sleep(Duration.ofMillis(500));
        }
    }

    private List<StoredBackup> stored() {
        try {
            BackupStorage storage = source.bucket.apply(BackupCluster.COMMAND).storage();
            List<StoredBackup> stored = new ArrayList<>();
            for (Folder folder : storage.folders()) {
                if (folder.isFinished()) {
                    stored.add(StoredBackup.open(storage, BackupKeys.NONE, folder));
                }
            }
            return stored;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private void takeBackups() {
        startFaults(source, FAULTY);
        // An incremental backup must also follow the deletion of history beside its own.
        boolean hasFollowedExpiry = false;
        while (backups.size() < 3 || covered().size() < 5 || !hasFollowedExpiry) {
            assertThat(backups).as("backups before any history expired").hasSizeLessThan(50);
            long expired = source.counted(SWEPT);
            source.sleep(Duration.ofMillis(random.between(500, 5_000)));
            hasFollowedExpiry |= !backups.isEmpty() && source.counted(SWEPT) > expired;
            backups.add(source.backup(directory, !backups.isEmpty(), Duration.ofHours(1)));
        }
    }

    private void startFaults(BackupCluster cluster, Duration length) {
        List<FaultKind> kinds =
                List.of(FaultKind.KILL, FaultKind.KILL, FaultKind.PARTITION, FaultKind.PAUSE);
        new Faults(
                        cluster.world,
                        Cluster.NODES,
                        new FaultPlan(
                                kinds,
                                length,
                                Duration.ofMillis(random.between(2_000, 10_000)),
                                Duration.ofSeconds(3)))
                .start();
    }

    private void transfer() {
        while (!isOver) {
            String name = "t" + begun.size();
            int payer = 1 + random.nextInt(ACCOUNTS);
            int payee = 1 + random.nextInt(ACCOUNTS);
            begun.add(name);
            try {
                source.sql(
"""
BEGIN; UPDATE account SET balance = balance - 1 WHERE id = %d;
UPDATE account SET balance = balance + 1 WHERE id = %d;
INSERT INTO ledger (name, payer, payee) VALUES ('%s', %1$d, %2$d); COMMIT\
"""
                                .formatted(payer, payee, name));
                committed.add(name);
            } catch (QuorateException error) {
                BackupCluster.requirePassing(error);
            }
            source.sleep(Duration.ofMillis(random.between(1, 300)));
        }
    }

    private void change() {
        while (!isOver) {
            for (int left = 1 + random.nextInt(4); left > 0; left--) {
                try {
                    source.sql(statement());
                } catch (QuorateException error) {
                    // The statements are drawn without regard to the schema.
                    if (!error.code().sqlState().matches("42.*|23505|54000|55000")) {
                        BackupCluster.requirePassing(error);
                    }
                }
            }
            // A statement with an unknown outcome may commit at any moment.
            List<String> before = dump(source);
            Set<String> acknowledged = Set.copyOf(committed);
            Timestamp at = source.now();
            Mark mark = new Mark(at, before, acknowledged, Set.copyOf(begun));
            if (dump(source).equals(before)) {
                marks.add(mark);
            }
            source.sleep(Duration.ofMillis(random.between(1, 1_000)));
        }
    }

    private String statement() {
        String table = "x" + random.nextInt(3);
        int from = random.nextInt(100);
        String rows =
                "SELECT n AS k, repeat('%c', %d) AS v FROM generate_series(%d, %d) n"
                        .formatted(
                                (char) ('a' + random.nextInt(26)),
                                random.chance(0.3) ? 400 : 10,
                                from,
                                from + random.nextInt(40));
        return switch (random.nextInt(19)) {
            case 0, 1 ->
                    "CREATE TABLE %s (k INT PRIMARY KEY, v TEXT); INSERT INTO %1$s %s"
                            .formatted(table, rows);
            case 2, 3 ->
                    "BEGIN; CREATE TABLE %s AS %s; SELECT pg_sleep(1); COMMIT"
                            .formatted(table, rows);
            case 4, 5, 6 -> "INSERT INTO %s %s ON CONFLICT DO NOTHING".formatted(table, rows);
            case 7, 8 ->
                    "UPDATE %s SET v = v || '%d' WHERE k %% 3 = %d"
                            .formatted(table, from, from % 3);
            case 9 -> "DELETE FROM %s WHERE k BETWEEN %d AND %d".formatted(table, from, from + 30);
            case 10 ->
                    "CREATE INDEX %s ON %s (v)"
                            .formatted(random.chance(0.5) ? "CONCURRENTLY" : "", table);
            case 11 -> "TRUNCATE " + table;
            case 12 -> "DROP TABLE " + table;
            case 13 ->
                    "ALTER TABLE %s ALTER k TYPE %s"
                            .formatted(table, random.chance(0.5) ? "BIGINT" : "INT");
            case 14 -> "CREATE TEMPORARY TABLE scratch AS " + rows;
            case 15 ->
                    "ALTER TABLE %s SPLIT AT (%d)"
                            .formatted(random.chance(0.5) ? "account" : "ledger", from);
            case 16 -> "FLASHBACK TABLE %s TO BEFORE DROP".formatted(table);
            case 17 ->
                    "UPDATE %s SET v = (SELECT string_agg(md5((n + %d)::text), '') FROM generate_series(1, 1200) n) WHERE k = (SELECT min(k) FROM %1$s)"
                            .formatted(table, from);
            default -> (random.chance(0.7) ? "CREATE" : "DROP") + " ROLE r" + random.nextInt(3);
        };
    }

    /// All but the bank.
    private static List<String> dump(BackupCluster cluster) {
        List<String> dump =
                new ArrayList<>(
                        cluster.retry(
                                () -> cluster.sql("SELECT rolname FROM pg_roles ORDER BY 1")));
        for (int number = 0; number < 3; number++) {
            String table = "x" + number;
            try {
                dump.addAll(
                        cluster.retry(() ->
                                cluster.sql(
                                        "SELECT '%s'::regclass::oid; SELECT k, pg_typeof(k)::text, md5(v) FROM %1$s ORDER BY 1, 3"
                                                .formatted(table))));
            } catch (QuorateException error) {
                assertThat(error.code()).isEqualTo(ErrorCode.UNDEFINED_TABLE);
            }
        }
        return dump;
    }

    private List<Mark> covered() {
        return marks.stream()
                .filter(mark ->
                        mark.at().isAfter(backups.getFirst())
                                && mark.at().isBefore(backups.getLast()))
                .toList();
    }

    /// At a mark the whole state is known. At any other time the bank must be consistent.
    private void restore() {
        List<Mark> covered = covered();
        Mark mark = random.chance(0.7) ? covered.get(random.nextInt(covered.size())) : null;
        Timestamp at =
                mark != null
                        ? mark.at()
                        : random.chance(0.5)
                                ? backups.get(random.nextInt(backups.size()))
                                : new Timestamp(
                                        random.between(
                                                        backups.getFirst().value(),
                                                        backups.getLast().value())
                                                & ~1L);
        try (BackupCluster target = new BackupCluster(random.nextLong(), 1)) {
            target.bucket = source.bucket;
            target.client(() -> {
                if (random.chance(0.5)) {
                    startFaults(target, Duration.ofSeconds(5));
                }
                target.restore(directory, at);
                judge(target, mark);
                return true;
            });
        }
    }

    private void judge(BackupCluster target, @Nullable Mark mark) {
        Function<String, List<String>> query = text -> target.retry(() -> target.sql(text));
        assertThat(
                        query.apply(
"""
SELECT count(*) FROM account WHERE balance = (SELECT count(*) FROM ledger WHERE payee = id)
    - (SELECT count(*) FROM ledger WHERE payer = id)\
"""))
                .containsExactly(String.valueOf(ACCOUNTS));
        assertThat(
                        query.apply(
                                "SELECT nextval('ledger_number_seq') > (SELECT coalesce(max(number), 0) FROM ledger)"))
                .containsExactly("true");
        query.apply("SELECT tablename FROM pg_tables WHERE schemaname = 'public'")
                .forEach(table -> assertThat(query.apply("ADMIN CHECK TABLE " + table)).isEmpty());
        if (mark != null) {
            assertThat(dump(target)).isEqualTo(mark.dump());
            Set<String> transfers = Set.copyOf(query.apply("SELECT name FROM ledger"));
            assertThat(mark.committed()).isSubsetOf(transfers);
            assertThat(transfers).isSubsetOf(mark.begun());
        }
    }
}
