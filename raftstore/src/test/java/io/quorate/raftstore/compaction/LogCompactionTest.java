package io.quorate.raftstore.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.LoopbackNetwork;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.SnapshotConfig;
import io.quorate.raftstore.log.EntriesItem;
import io.quorate.raftstore.log.EntryCache;
import io.quorate.raftstore.log.GroupLog;
import io.quorate.raftstore.log.LogBatch;
import io.quorate.raftstore.log.LogConfig;
import io.quorate.raftstore.log.RaftLog;
import io.quorate.raftstore.raft.PeerStatus;
import io.quorate.raftstore.raft.message.Entry;
import io.quorate.raftstore.raft.message.EntryKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogCompactionTest {
    private static final GroupId GROUP = new GroupId(2);

    @Test
    void aMachineThatIsBusyIsAskedToBeDurableOnceInAWhileAndNotAtEachLook(@TempDir Path directory)
            throws IOException {
        NodeId node = new NodeId(1);
        Env env = MachineEnv.of(node, directory, new LoopbackNetwork().port(node), (_, _, _) -> {});
        try (RaftLog file = RaftLog.open(env, LogConfig.standard(1))) {
            GroupLog log = file.openGroup(GROUP, new EntryCache(0));
            LogCompaction compaction =
                    new LogCompaction(
                            GROUP,
                            log,
                            SnapshotConfig.STANDARD,
                            1_000,
                            () -> false,
                            () -> 0,
                            _ -> 0);
            long durable = 0;
            int asked = 0;
            for (long index = 1; index <= 600; index++) {
                LogBatch batch = new LogBatch();
                Entry entry = new Entry(1, index, EntryKind.NORMAL, ByteSlice.utf8("x"));
                EntriesItem item = batch.append(GROUP, List.of(entry));
                file.write(batch);
                log.appended(item);
                PeerStatus all = new PeerStatus(1, false, index, index + 1, true, false);
                if (compaction.look(List.of(all), false, index) == LogCompaction.Need.FLUSH) {
                    asked++;
                    durable = index;
                }
                compaction.applied(index, durable);
            }
            assertThat(asked).isBetween(5, 10);
            assertThat(log.firstIndex()).isGreaterThan(500);
        }
    }

    @Test
    void moreLogIsKeptForAMemberUntilItHasCaughtUpFromItsSnapshot(@TempDir Path directory)
            throws IOException {
        NodeId node = new NodeId(1);
        Env env = MachineEnv.of(node, directory, new LoopbackNetwork().port(node), (_, _, _) -> {});
        try (RaftLog file = RaftLog.open(env, LogConfig.standard(1))) {
            GroupLog log = file.openGroup(GROUP, new EntryCache(0));
            LogBatch batch = new LogBatch();
            ByteSlice data = ByteSlice.wrap(new byte[1_000]);
            EntriesItem item =
                    batch.append(
                            GROUP,
                            LongStream.rangeClosed(1, 100)
                                    .mapToObj(i -> new Entry(1, i, EntryKind.NORMAL, data))
                                    .toList());
            file.write(batch);
            log.appended(item);
            SnapshotConfig tenEntries = new SnapshotConfig(10_500, 600_000, 1, 1, 1, 1);
            LogRetention filled = new LogRetention(tenEntries, 1_000, () -> false, () -> 0, _ -> 0);
            filled.look(List.of(new PeerStatus(2, true, 0, 21, true, true)), log);
            assertThat(filled.unneededIndex()).isEqualTo(20);
            filled.look(List.of(new PeerStatus(2, true, 30, 31, true, false)), log);
            assertThat(filled.unneededIndex()).isEqualTo(30);

            LogRetention lagging =
                    new LogRetention(tenEntries, 1_000, () -> false, () -> 0, _ -> 0);
            lagging.look(List.of(new PeerStatus(2, false, 30, 31, true, false)), log);
            assertThat(lagging.unneededIndex()).isEqualTo(90);
        }
    }
}
