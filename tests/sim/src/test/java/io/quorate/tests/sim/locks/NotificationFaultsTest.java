package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.region.api.KeyRange;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.locks.SimulatedDatabase.Session;
import io.quorate.txn.api.Transaction;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// What LISTEN and NOTIFY promise when nodes fail and time passes. This cluster keeps old versions for a second.
class NotificationFaultsTest {
    private static final KeyRange STORED = KeyRange.prefix(ByteSlice.utf8("n"));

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

    private void pass(int seconds) {
        database.world.runFor(Duration.ofSeconds(seconds));
    }

    private List<ByteSlice> stored() {
        Cluster.Node node = database.cluster.node(host);
        return database.world.call(
                node.env(),
                () -> {
                    Transaction reading = node.transactions().readAt(node.tso().oracle().next());
                    return reading.scanEach(List.of(STORED), 10).getFirst().stream()
                            .map(row -> row.key())
                            .toList();
                });
    }
}
