package io.quorate.raftstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.SnapshotConfig;
import io.quorate.raftstore.raft.message.Message;
import io.quorate.raftstore.wire.GroupMessages;
import io.quorate.raftstore.wire.RaftBatch;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// A replica that has to leave while a worker installs its snapshot is destroyed only after that worker has finished.
class LeaveDuringInstallTest {
    private static final GroupId GROUP = new GroupId(2);

    /// The log is kept for a silent member for 18 seconds.
    private static final RaftStoreConfig CONFIG =
            RaftStoreConfig.standard(7)
                    .withSnapshots(new SnapshotConfig(64 << 20, 3_000, 4_000, 1 << 20, 2, 3_000));

    @Test
    void whenItIsDropped() {
        leaveDuringInstall(stores -> stores.store(3).drop(GROUP));
    }

    @Test
    void whenAHeartbeatShowsThatItLostAcknowledgedEntries() {
        leaveDuringInstall(stores -> {
            long term = stores.group(1, GROUP).status().term();
            long beyondLog = stores.group(3, GROUP).status().lastIndex() + 1;
            Message heartbeat = new Message.Heartbeat(1, 3, term, beyondLog, 0);
            RaftBatch batch =
                    new RaftBatch(List.of(new GroupMessages(GROUP, 0, List.of(heartbeat))));
            stores.machine(1).env().network().send(new NodeId(3), RaftBatch.TOPIC, batch);
        });
    }

    private static void leaveDuringInstall(Consumer<ObservedStores> cause) {
        try (ObservedStores stores = new ObservedStores(CONFIG, 3, List.of(GROUP))) {
            Promise<Boolean> begun = new Promise<>();
            Promise<Boolean> mayFinish = new Promise<>();
            stores.state(3, GROUP).expectRemoval();
            stores.state(3, GROUP).beforeInstall =
                    () -> {
                        begun.complete(true);
                        mayFinish.await(stores.machine(3).env(), Duration.ofHours(1).toNanos());
                    };
            stores.machine(3).kill();
            stores.commit(GROUP, 100);
            stores.world.runFor(Duration.ofSeconds(30));
            stores.machine(3).restart();
            assertThat(stores.world.runUntil(begun::isDone, Duration.ofSeconds(10))).isTrue();

            stores.world.run(stores.machine(1).env(), () -> cause.accept(stores));
            stores.world.runFor(Duration.ofSeconds(1));
            assertThat(stores.store(3).hasLeft(GROUP))
                    .as("destroyed during the installation")
                    .isFalse();

            stores.world.run(stores.machine(3).env(), () -> mayFinish.complete(true));
            stores.world.runFor(Duration.ofSeconds(1));
            assertThat(stores.store(3).hasLeft(GROUP)).isTrue();
            assertThat(stores.store(3).group(GROUP)).isNull();
        }
    }
}
