package io.quorate.tests.cluster.soak;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.Sql;
import io.quorate.tests.cluster.soak.TableCopy.Change;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.replication.LogSequenceNumber;
import org.postgresql.replication.PGReplicationStream;

/// A consumer of a replication slot that keeps a [TableCopy]. When its stream breaks or is silent it connects to a
/// random node, and resumes either at its own position or at the slot's.
final class Feed {
    private static final Duration SILENCE = Duration.ofSeconds(15);
    private static final String SLOT_IN_USE = "55006";

    /// A row in this table marks the end of the changes.
    private static final String END = "feed_end";

    private final List<String> urls;
    private final Journal journal;
    private final SplittableRandom random;
    private final TableCopy copy;
    private final AtomicLong transactions = new AtomicLong();
    private final AtomicLong insertedBytes = new AtomicLong();
    private @Nullable Stream stream;

    /// The end position of the last transaction in the copy.
    private long applied;

    private volatile boolean hasEnded;

    private record Relation(String name, List<String> columns) {}

    /// Creates the slot and copies the tables, before the clients start.
    Feed(List<String> urls, Journal journal, SplittableRandom random) throws SQLException {
        this.urls = urls;
        this.journal = journal;
        this.random = random;
        String url = urls.getFirst();
        Sql.execute(url, "CREATE TABLE " + END + " (id int)");
        Sql.execute(
                url,
                Orders.TABLES.stream()
                        .map(Orders.Table::name)
                        .collect(
                                joining(
                                        ", ",
                                        "CREATE PUBLICATION soak FOR TABLE " + END + ", ",
                                        "")));
        Sql.execute(url, "SELECT pg_create_logical_replication_slot('soak', 'pgoutput')");
        copy = TableCopy.read(url);
    }

    /// Applies what has arrived.
    void step() throws SQLException {
        try {
            if (stream == null) {
                int node = random.nextInt(urls.size());
                stream = new Stream(node, random.nextBoolean() ? applied : 0);
            }
            stream.readPending();
        } catch (SQLException | RuntimeException | AssertionError failure) {
            Stream broken = stream;
            stream = null;
            if (broken != null) {
                broken.connection.abort(Runnable::run);
            }
            throw failure;
        }
    }

    long transactions() {
        return transactions.get();
    }

    /// The size of the inserted rows as text.
    long insertedBytes() {
        return insertedBytes.get();
    }

    /// After the last write, while the consumer runs.
    void awaitEnd() throws SQLException {
        Sql.execute(urls.getFirst(), "INSERT INTO " + END + " VALUES (1)");
        Await.until("the feed catches up", () -> hasEnded);
    }

    /// After the consumer has stopped.
    void assertCopyEqualsTables() throws SQLException {
        copy.assertEqualTo(TableCopy.read(urls.getLast()));
        journal.count("feed: rows compared", copy.rows());
    }

    private final class Stream {
        private final Connection connection;
        private final PGReplicationStream messages;
        private final Map<Integer, Relation> relations = new HashMap<>();
        private final List<Change> changes = new ArrayList<>();

        /// No transaction that ends here or earlier may come.
        private long position;

        private long heardNanos = System.nanoTime();

        /// @param start 0 for the slot's confirmed position
        Stream(int node, long start) throws SQLException {
            position = start;
            connection =
                    DriverManager.getConnection(
                            urls.get(node)
                                    + "&replication=database&preferQueryMode=simple&assumeMinServerVersion=10");
            try {
                messages =
                        connection
                                .unwrap(PGConnection.class)
                                .getReplicationAPI()
                                .replicationStream()
                                .logical()
                                .withSlotName("soak")
                                .withStartPosition(LogSequenceNumber.valueOf(start))
                                .withStatusInterval(5, TimeUnit.SECONDS)
                                .withSlotOption("proto_version", 1)
                                .withSlotOption("publication_names", "soak")
                                .start();
            } catch (SQLException refused) {
                connection.close();
                throw SLOT_IN_USE.equals(refused.getSQLState())
                        ? new SQLException(
                                "the previous stream still has the slot", "08001", refused)
                        : refused;
            }
            journal.note("the feed streams from node " + (node + 1));
            journal.count("feed: streams", 1);
        }

        void readPending() throws SQLException {
            for (ByteBuffer in = messages.readPending(); in != null; in = messages.readPending()) {
                read(in);
                heardNanos = System.nanoTime();
            }
            if (System.nanoTime() - heardNanos > SILENCE.toNanos()) {
                throw new SQLException("the stream is silent", "08006");
            }
        }

        private void read(ByteBuffer in) {
            char kind = (char) in.get();
            switch (kind) {
                case 'B' -> assertThat(changes).as("changes without a commit").isEmpty();
                case 'R' -> readRelation(in);
                case 'I', 'U', 'D' -> readChange(kind, in);
                case 'C' -> commit(in.getLong(in.position() + 1 + Long.BYTES));
                default -> throw new AssertionError("a message of kind " + kind);
            }
        }

        private void readRelation(ByteBuffer in) {
            int oid = in.getInt();
            skipString(in);
            Relation relation = new Relation(string(in), new ArrayList<>());
            in.get();
            for (int left = in.getShort(); left > 0; left--) {
                in.get();
                relation.columns().add(string(in));
                in.getLong();
            }
            relations.put(oid, relation);
        }

        /// No key changes in this workload, so each change has one tuple.
        private void readChange(char kind, ByteBuffer in) {
            Relation relation = Objects.requireNonNull(relations.get(in.getInt()));
            in.get();
            assertThat(relation.columns()).hasSize(in.getShort());
            List<String> values = new ArrayList<>();
            for (String column : relation.columns()) {
                String value = in.get() == 'n' ? "null" : text(in, in.getInt());
                if (!column.equals(SchemaChanges.EXTRA_COLUMN)) {
                    values.add(value);
                }
            }
            assertThat(in.remaining()).as("bytes after a change").isZero();
            changes.add(new Change(kind, relation.name(), values));
        }

        private void commit(long end) {
            assertThat(end).as("the position of a commit").isGreaterThan(position);
            position = end;
            if (end <= applied) {
                journal.count("feed: unconfirmed transactions sent again", 1);
            } else if (changes.getFirst().table().equals(END)) {
                hasEnded = true;
            } else {
                apply(end);
            }
            changes.clear();
            messages.setFlushedLSN(LogSequenceNumber.valueOf(end));
        }

        private void apply(long end) {
            copy.applyTransaction(changes)
                    .forEach(wrong -> journal.problem("feed at " + end + ": " + wrong));
            applied = end;
            transactions.incrementAndGet();
            journal.count("feed: transactions", 1);
            for (Change change : changes) {
                if (change.kind() == 'I') {
                    insertedBytes.addAndGet(String.join("\t", change.values()).length());
                }
            }
        }
    }

    private static String string(ByteBuffer in) {
        int start = in.position();
        skipString(in);
        return text(in.duplicate().position(start), in.position() - start - 1);
    }

    private static void skipString(ByteBuffer in) {
        byte next;
        do {
            next = in.get();
        } while (next != 0);
    }

    private static String text(ByteBuffer in, int length) {
        byte[] bytes = new byte[length];
        in.get(bytes);
        return new String(bytes, UTF_8);
    }
}
