package io.quorate.tests.sim.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.Tasks;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.SplitConfig;
import io.quorate.sim.FaultKind;
import io.quorate.sim.FaultPlan;
import io.quorate.sim.Faults;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.sql.changelog.Lsn;
import io.quorate.sql.feed.PgOutputReader;
import io.quorate.sql.feed.PgOutputReader.Message;
import io.quorate.sql.internal.replication.ChangeStream;
import io.quorate.sql.internal.replication.ReplicationSession;
import io.quorate.sql.type.numeric.UnsignedText;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.HaltJudge;
import io.quorate.tests.sim.LeaderMover;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tests.sim.schema.ClientTransaction;
import io.quorate.tests.sim.schema.Gateways;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// A consumer creates a slot beside running writers, copies the tables at its snapshot and follows it, on any node and
/// across faults, splits and garbage collection. Its copy must balance after each transaction and end equal to the tables.
final class ChangeFeedRun {
    private static final String SWEPT = "quorate_region_swept_versions_total";

    private static final List<FaultKind> FAULTS =
            List.of(
                    FaultKind.KILL,
                    FaultKind.POWER_LOSS,
                    FaultKind.PARTITION,
                    FaultKind.PAUSE,
                    FaultKind.BAD_NETWORK);

    /// A planted fault, which the checks must notice.
    enum Flaw {
        NONE,
        /// The stream leaves out one half of a transfer.
        TORN_TRANSACTION,
        /// The slot moves past transactions that the consumer has not got.
        SKIPPED_TRANSACTIONS,
        /// The slot forgets a confirmation.
        LOST_CONFIRMATION
    }

    private final SimWorld world;
    private final Flaw flaw;
    private final FeedWorkload workload = new FeedWorkload();
    private final int firstKind;
    private final SimRandom random;
    private final Gateways gateways;

    /// By table, `v` by `k`.
    private final Map<String, Map<String, String>> copy = new TreeMap<>();

    /// The messages of each applied transaction, by its end position.
    private final TreeMap<Long, List<String>> applied = new TreeMap<>();

    /// The copy has every commit before this position.
    private long position;

    /// A stream has stored this confirmation.
    private long confirmed;

    private int changes;
    private boolean hasSlot;
    private boolean isWriting = true;
    private boolean isOver;

    private ChangeFeedRun(SimWorld world, Flaw flaw) {
        this.world = world;
        this.flaw = flaw;
        random = world.random("run");
        firstKind = random.nextInt(FeedWorkload.KINDS);
        gateways =
                Gateways.withHolds(
                        world,
                        new SplitConfig(
                                random.between(20_000, 200_000), 0, 200_000_000L, 1_000_000_000L));
    }

    static void run(long seed, Flaw flaw) {
        try (SimWorld world = new SimWorld(seed)) {
            world.varyLongValues();
            new ChangeFeedRun(world, flaw).run();
        }
    }

    private void run() {
        world.run(world.env(), () -> gateways.retry(random, (_, sql) -> FeedWorkload.create(sql)));
        FaultPlan plan =
                new FaultPlan(
                        FAULTS,
                        Duration.ofSeconds(8),
                        Duration.ofSeconds(2),
                        Duration.ofSeconds(2));
        Faults faults = new Faults(world, Cluster.NODES, plan);
        faults.start();
        List<Tasks.Task> writers =
                List.of(
                        repeat("teller 1", 200, (_, sql, own) -> FeedWorkload.transfer(sql, own)),
                        repeat("teller 2", 200, (_, sql, own) -> FeedWorkload.transfer(sql, own)),
                        repeat("changer", 200, (_, sql, own) -> change(sql, own)),
                        repeat(
                                "leader mover",
                                1_000,
                                (node, _, own) -> new LeaderMover(node, own).move()));
        world.env()
                .tasks()
                .start(
                        "consumer",
                        () -> {
                            world.env().tasks().sleepNanos(random.between(1, 1_000_000_000));
                            while (!attempt(this::subscribe)) {
                                world.env().tasks().sleepNanos(200_000_000);
                            }
                            hasSlot = true;
                            while (!faults.over() || changes < FeedWorkload.KINDS) {
                                attempt(this::followAWhile);
                                world.env().tasks().sleepNanos(random.between(1, 2_500_000_000L));
                            }
                            if (flaw == Flaw.NONE) {
                                followUntilHistoryExpires();
                            }
                            isWriting = false;
                            writers.forEach(Tasks.Task::join);
                            judge();
                            isOver = true;
                        });
        boolean ended = world.runUntil(() -> isOver, Duration.ofMinutes(2));
        HaltJudge.judge(world, plan);
        assertThat(ended).as("the consumer catches up after %s", plan).isTrue();
    }

    // Writers.

    private interface Step {
        void on(Cluster.Node node, SqlConversation sql, SimRandom own);
    }

    private Tasks.Task repeat(String name, int pauseMillisMax, Step step) {
        SimRandom own = world.random(name);
        return world.env()
                .tasks()
                .start(
                        name,
                        () -> {
                            while (isWriting) {
                                gateways.call(
                                        own,
                                        (node, sql) -> {
                                            try {
                                                step.on(node, sql, own);
                                            } catch (QuorateException error) {
                                                if (!error.sqlState().equals("08007")) {
                                                    ClientTransaction.requireAbort(error);
                                                }
                                            }
                                            return true;
                                        });
                                world.env()
                                        .tasks()
                                        .sleepNanos(own.between(1, pauseMillisMax * 1_000_000L));
                            }
                        });
    }

    /// Takes the kinds in turn, so that every run has all of them.
    private void change(SqlConversation sql, SimRandom own) {
        workload.change((firstKind + changes) % FeedWorkload.KINDS, sql, own);
        changes += hasSlot ? 1 : 0;
    }

    // The consumer.

    /// False if a fault got in the way.
    private boolean attempt(Gateways.Work<Boolean> work) {
        return Boolean.TRUE.equals(
                gateways.call(
                        random,
                        (node, sql) -> {
                            try {
                                return work.on(node, sql);
                            } catch (QuorateException error) {
                                assertThat(hasSlot && error.code() == ErrorCode.SNAPSHOT_TOO_OLD)
                                        .as("the slot holds its changes: %s", error)
                                        .isFalse();
                                // The lock of a dead node's session lasts for some seconds, and
                                // then its unfinished slot is removed.
                                if (!error.sqlState()
                                        .matches(!hasSlot ? "55006|42710|42704" : "55006")) {
                                    ClientTransaction.requireAbort(error);
                                }
                                return false;
                            }
                        }));
    }

    private boolean subscribe(Cluster.Node node, SqlConversation sql) {
        sql.execute("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots");
        try (ReplicationSession session = gateways.replicate(node)) {
            List<Object> slot =
                    session.attend(() ->
                                    session.runCommand(
                                            "CREATE_REPLICATION_SLOT feed LOGICAL pgoutput"))
                            .row();
            FeedWorkload.script(
                    sql,
                    "BEGIN ISOLATION LEVEL REPEATABLE READ; SET TRANSACTION SNAPSHOT '"
                            + slot.get(2)
                            + "'");
            Map<String, Map<String, String>> tables = tablesOf(sql);
            copy.clear();
            copy.putAll(tables);
            position = UnsignedText.parseLsn((String) slot.get(1));
            confirmed = position;
            return true;
        } catch (QuorateException error) {
            // Garbage collection runs within seconds here, and an idle slot does not keep its
            // snapshot.
            if (error.code() == ErrorCode.SNAPSHOT_TOO_OLD) {
                return false;
            }
            throw error;
        }
    }

    private static Map<String, Map<String, String>> tablesOf(SqlConversation sql) {
        Map<String, Map<String, String>> tables = new TreeMap<>();
        for (Object[] table : sql.execute("SELECT tablename FROM pg_publication_tables")) {
            Map<String, String> rows = new TreeMap<>();
            sql.execute("SELECT k::text, v::text FROM " + table[0])
                    .forEach(row -> rows.put((String) row[0], (String) row[1]));
            tables.put((String) table[0], rows);
        }
        return tables;
    }

    /// Faults hold garbage collection back, so a run need not have dropped a generation so far.
    private void followUntilHistoryExpires() {
        long expired = gateways.everCounted(SWEPT);
        while (gateways.everCounted(SWEPT) == expired) {
            attempt(this::followAWhile);
            world.env().tasks().sleepNanos(random.between(1, 1_000_000_000L));
        }
        attempt(this::followAWhile);
    }

    private boolean followAWhile(Cluster.Node node, SqlConversation sql) {
        if (flaw == Flaw.SKIPPED_TRANSACTIONS) {
            sql.execute("SELECT pg_replication_slot_advance('feed', pg_current_wal_lsn())");
        }
        long now = (Long) sql.execute("SELECT pg_current_wal_lsn()").getFirst()[0];
        return follow(node, random.between(position, now + Lsn.of(1_000)));
    }

    private boolean follow(Cluster.Node node, long until) {
        try (ReplicationSession session = gateways.replicate(node)) {
            String command =
                    "START_REPLICATION SLOT feed LOGICAL %s (proto_version '1', publication_names 'everything')"
                            .formatted(
                                    random.chance(0.5) ? "0/0" : UnsignedText.formatLsn(position));
            return session.attend(() -> {
                long reported;
                try (ChangeStream stream = session.runCommand(command).stream()) {
                    reported = consume(stream, until, node.env());
                }
                confirmed = Math.max(confirmed, reported);
                return true;
            });
        }
    }

    /// Returns the last position that it has confirmed.
    private long consume(ChangeStream stream, long until, Env env) {
        long stored = confirmed;
        PgOutputReader reader = new PgOutputReader();
        List<Message> transaction = new ArrayList<>();
        Set<Long> changePositions = new HashSet<>();
        long reached = 0;
        long reported = 0;
        while (reached < until) {
            ByteSlice data = SimPublisher.nextOf(stream);
            if (data == null) {
                env.tasks().sleepNanos(stream.pauseNanos());
                continue;
            }
            long lsn = data.getLong(1);
            if (data.get(0) == 'w') {
                Message message = reader.read(data.slice(25).asByteBuffer());
                if ("IUDT".indexOf(message.kind()) >= 0) {
                    assertThat(changePositions.add(lsn))
                            .as("each change has its own position")
                            .isTrue();
                    transaction.add(message);
                }
                if (message.kind() != 'C') {
                    continue;
                }
                assertThat(lsn)
                        .isGreaterThan(reached)
                        .as("nothing confirmed is repeated")
                        .isGreaterThan(stored);
                if (flaw == Flaw.TORN_TRANSACTION
                        && transaction.getLast().tables().contains("account")) {
                    transaction.removeLast();
                }
                apply(lsn, transaction);
                transaction.clear();
            }
            reached = Math.max(reached, lsn);
            position = Math.max(position, reached);
            if (random.chance(0.3)) {
                stream.receive(status(flaw == Flaw.LOST_CONFIRMATION ? 0 : reached));
                reported = reached;
            }
        }
        return reported;
    }

    private static ByteSlice status(long lsn) {
        return ByteSlice.wrap(
                ByteBuffer.allocate(34)
                        .put((byte) 'r')
                        .putLong(lsn)
                        .putLong(lsn)
                        .putLong(lsn)
                        .array());
    }

    private void apply(long end, List<Message> changes) {
        List<String> texts = changes.stream().map(Message::text).toList();
        if (end <= position) {
            assertThat(texts)
                    .as("what lies before the position is a repeat")
                    .isEqualTo(applied.get(end));
            return;
        }
        applied.put(end, texts);
        for (Message change : changes) {
            Map<String, String> rows =
                    copy.computeIfAbsent(change.tables().getFirst(), _ -> new TreeMap<>());
            String value = change.row().get("v");
            if (change.kind() == 'U' && PgOutputReader.UNCHANGED.equals(value)) {
                value = rows.get(change.key().get("k"));
            }
            if (change.kind() == 'T') {
                change.tables().forEach(table -> copy.put(table, new TreeMap<>()));
            } else if (change.kind() != 'I') {
                assertThat(rows.remove(change.key().get("k")))
                        .as("the old row of %s", change.text())
                        .isNotNull();
            }
            if (!change.row().isEmpty()) {
                assertThat(rows.put(change.row().get("k"), value))
                        .as("a row in the way of %s", change.text())
                        .isNull();
            }
        }
        assertThat(copy.get("account").values().stream().mapToInt(Integer::parseInt).sum())
                .as("the total after %s", texts)
                .isZero();
    }

    /// A commit with an unknown outcome may still come, so the tables are compared at a position.
    private void judge() {
        while (true) {
            Map<String, Map<String, String>> before =
                    gateways.retry(random, (_, sql) -> tablesOf(sql));
            long end =
                    gateways.retry(
                            random,
                            (_, sql) ->
                                    (Long)
                                            sql.execute("SELECT pg_current_wal_lsn()")
                                                    .getFirst()[0]);
            if (attempt((node, _) -> follow(node, end))
                    && gateways.retry(random, (_, sql) -> tablesOf(sql)).equals(before)) {
                assertThat(copy).isEqualTo(before);
                return;
            }
            world.env().tasks().sleepNanos(500_000_000);
        }
    }
}
