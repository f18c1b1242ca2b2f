package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.region.api.KeyRange;
import io.quorate.sim.LinkQuality;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.locks.SimulatedDatabase.Session;
import io.quorate.txn.internal.Transaction;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// What LISTEN and NOTIFY promise when nodes fail and time passes. This cluster keeps old versions for a second.
class NotificationFaultsTest {
    private static final KeyRange STORED = KeyRange.prefix(ByteSlice.utf8("n"));

    private static final String ROWS_READ = "quorate_sql_notification_rows_read_total";

    private final SimulatedDatabase database = new SimulatedDatabase(1);
    private final NodeId host = database.host();
    private final NodeId other = database.others(host).getFirst();
    private final Session listener = database.connect(host);

    NotificationFaultsTest() {
        listener.run("LISTEN jobs");
    }

    @AfterEach
    void close() {
        database.close();
    }

    @Test
    void aNotificationOutlivesAGatewayThatDiesRightAfterTheCommit() {
        Session sender = database.connect(other);
        sender.run("CREATE TABLE job (id int PRIMARY KEY); ALTER TABLE job SPLIT AT (1)");
        Promise<Boolean> committed = new Promise<>();
        sender.client.onCommit =
                () -> {
                    // Its announcement is lost, and so are the commits of its locks.
                    database.isolate(other);
                    committed.complete(true);
                };
        sender.send("BEGIN; INSERT INTO job VALUES (1); NOTIFY jobs, 'new'; COMMIT");
        assertThat(database.world.runUntil(committed::isDone, Duration.ofSeconds(5))).isTrue();
        database.machine(other).kill();
        assertThat(listener.notifications()).isEmpty();

        pass(5);

        assertThat(listener.notifications()).isEqualTo("new");
        assertThat(listener.ask("TABLE job")).isEqualTo("1");
        pass(2);
        assertThat(listener.notifications()).isEmpty();
    }

    @Test
    void aNodeThatCannotReadForAMinuteEndsItsListeners() {
        Session cutOff = database.connect(other);
        cutOff.run("LISTEN jobs");
        database.isolate(other);
        pass(5);
        listener.run("NOTIFY jobs, 'missed'");

        pass(53);
        assertThat(cutOff.notifications()).isEmpty();
        // The next poll that fails ends it. One may wait for the oracle twice, ten seconds each
        // time.
        pass(24);

        assertThat(cutOff.notifications()).isEqualTo("ERROR 08006");
        assertThat(listener.notifications()).isEqualTo("missed");
    }

    /// A row expires two minutes after the safe point has passed the deadline of its commit, which is 15 s ahead.
    @Test
    void onlyExpiredNotificationsAreDeleted() {
        listener.run("NOTIFY jobs, 'old'");
        assertThat(listener.notifications()).isEqualTo("old");
        listener.run("UNLISTEN jobs");
        pass(130);
        listener.run("NOTIFY jobs, 'young'");
        List<ByteSlice> both = stored();
        assertThat(both).hasSize(2);

        pass(15);

        assertThat(stored()).containsExactly(both.getLast());
    }

    @Test
    void aPollReadsOnlyTheNewestRows() {
        for (int i = 0; i < 100; i++) {
            listener.run("NOTIFY jobs, 'earlier'");
        }
        pass(2);
        assertThat(listener.notifications().split(", ", -1)).hasSize(100);
        long before = database.metric(host, ROWS_READ);

        listener.run("NOTIFY jobs, 'new'");

        assertThat(listener.notifications()).isEqualTo("new");
        assertThat(database.metric(host, ROWS_READ) - before).isLessThanOrEqualTo(2);
    }

    /// The listener polls all the while, so its scans have left the key behind when the commit arrives.
    @Test
    void aLateCommitIsDeliveredOnce() {
        Session sender = database.connect(other);
        Session busy = database.connect(host);
        sender.run(
                "CREATE TABLE job (id int PRIMARY KEY); BEGIN; INSERT INTO job VALUES (1); NOTIFY jobs, 'late'");
        database.world
                .network()
                .quality(other, host, new LinkQuality(300_000_000, 300_000_000, 0, 0, 0, 0));
        sender.send("COMMIT");
        int others = 0;
        for (; !sender.isDone(); others++) {
            busy.run("NOTIFY unheard");
        }
        assertThat(sender.answer()).isEmpty();
        busy.run("NOTIFY jobs, 'after'");
        pass(35);

        assertThat(listener.notifications()).isEqualTo("late, after");
        assertThat(stored()).as("with a marker").hasSize(others + 3);
    }

    private void pass(int seconds) {
        database.world.runFor(Duration.ofSeconds(seconds));
    }

    private List<ByteSlice> stored() {
        Cluster.Node node = database.cluster.node(host);
        return database.world.call(
                node.env(),
                () -> {
                    Transaction reading = node.transactions().readAt(node.tso().oracle().next());
                    return reading
                            .statement()
                            .scan(List.of(STORED), 1_000, Transaction.SCAN_EACH_BYTES_MAX)
                            .getFirst()
                            .stream()
                            .map(row -> row.key())
                            .toList();
                });
    }
}
