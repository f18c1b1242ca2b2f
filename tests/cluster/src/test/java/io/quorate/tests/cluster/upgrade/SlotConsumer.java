package io.quorate.tests.cluster.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.cluster.Await;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.postgresql.PGConnection;
import org.postgresql.replication.LogSequenceNumber;
import org.postgresql.replication.PGReplicationStream;

/// Streams the workload's tables from a replication slot, and resumes on the next node when a stream breaks. Each counter
/// must rise in steps of one, and each entry must arrive once.
final class SlotConsumer implements AutoCloseable {
    /// A stopped node, a lost connection, a change of leader, and a slot that the previous stream still holds.
    private static final Set<String> TRANSIENT =
            Set.of("57P01", "57P03", "08001", "08006", "40001", "55006");

    private final List<String> urls;
    private final Map<Long, Long> counters = new ConcurrentHashMap<>();
    private final Set<Long> entries = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> consumer;
    private volatile boolean isClosed;
    private long position;
    private int attempts;

    /// Creates the slot. The workload must not have written yet.
    SlotConsumer(List<String> urls) throws SQLException {
        this.urls = urls;
        try (Client client = new Client(urls.getFirst())) {
            client.run(
                    "CREATE PUBLICATION workload FOR TABLE counter, entry",
                    "SELECT pg_create_logical_replication_slot('workload', 'pgoutput')");
        }
        consumer =
                CompletableFuture.runAsync(
                        this::consume, task -> Thread.ofPlatform().daemon().start(task));
    }

    /// Waits until all that is committed by now has arrived, and checks that nothing else has.
    void awaitCommitted() throws SQLException {
        Set<Long> committed = column("SELECT id FROM entry");
        long sum = committedSum();
        Await.until(
                "the slot sends all commits",
                () ->
                        consumer.isDone()
                                || (receivedSum() >= sum && entries.containsAll(committed)));
        consumer.getNow(null); // throws its failure
        Set<Long> uncommitted = new HashSet<>(entries);
        uncommitted.removeAll(column("SELECT id FROM entry"));
        assertThat(uncommitted).as("entries that only the slot sent").isEmpty();
        assertThat(receivedSum()).isLessThanOrEqualTo(committedSum());
    }

    private long receivedSum() {
        return counters.values().stream().mapToLong(Long::longValue).sum();
    }

    private long committedSum() throws SQLException {
        return column("SELECT sum(value) AS id FROM counter").iterator().next();
    }

    private Set<Long> column(String query) throws SQLException {
        try (Client client = new Client(urls.getFirst())) {
            return new HashSet<>(client.column(query, "id").stream().map(Long::valueOf).toList());
        }
    }

    private void consume() {
        Await.until(
                "the consumer is closed",
                TimeUnit.DAYS.toSeconds(1),
                () -> {
                    try {
                        stream(urls.get(attempts++ % urls.size()));
                    } catch (SQLException broken) {
                        if (!TRANSIENT.contains(broken.getSQLState())) {
                            throw new AssertionError("the stream failed", broken);
                        }
                    }
                    return isClosed;
                });
    }

    private void stream(String url) throws SQLException {
        try (Connection connection =
                DriverManager.getConnection(
                        url
                                + "&replication=database&preferQueryMode=simple&assumeMinServerVersion=10")) {
            PGReplicationStream messages =
                    connection
                            .unwrap(PGConnection.class)
                            .getReplicationAPI()
                            .replicationStream()
                            .logical()
                            .withSlotName("workload")
                            .withStartPosition(LogSequenceNumber.valueOf(position))
                            .withSlotOption("proto_version", 1)
                            .withSlotOption("publication_names", "workload")
                            .start();
            List<long[]> rows = new ArrayList<>();
            for (ByteBuffer in = messages.read(); in != null && !isClosed; in = messages.read()) {
                switch (in.get()) {
                    case 'B', 'R' -> {}
                    case 'I', 'U' -> rows.add(newRow(in));
                    case 'C' -> {
                        long end = in.getLong(in.position() + 1 + Long.BYTES);
                        assertThat(end).as("the position of a commit").isGreaterThan(position);
                        position = end;
                        rows.forEach(this::apply);
                        rows.clear();
                        messages.setFlushedLSN(LogSequenceNumber.valueOf(end));
                    }
                    default -> throw new AssertionError("a message of kind " + (char) in.get(0));
                }
            }
        }
    }

    private static long[] newRow(ByteBuffer in) {
        in.getInt(); // the table
        assertThat((char) in.get()).isEqualTo('N');
        long[] row = new long[in.getShort()];
        for (int column = 0; column < row.length; column++) {
            assertThat((char) in.get()).isEqualTo('t');
            byte[] text = new byte[in.getInt()];
            in.get(text);
            row[column] = Long.parseLong(new String(text, UTF_8));
        }
        return row;
    }

    private void apply(long[] row) {
        if (row.length == 1) {
            assertThat(entries.add(row[0])).as("entry %d is new", row[0]).isTrue();
        } else {
            // A change of the fence keeps the value.
            long before = counters.getOrDefault(row[0], 0L);
            assertThat(row[1]).as("counter %d", row[0]).isBetween(before, before + 1);
            counters.put(row[0], row[1]);
        }
    }

    /// The thread ends at the next message, or with its node.
    @Override
    public void close() {
        isClosed = true;
    }
}
