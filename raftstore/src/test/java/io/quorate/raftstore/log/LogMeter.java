package io.quorate.raftstore.log;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.MachineDisk;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.raft.message.Entry;
import io.quorate.raftstore.raft.message.EntryKind;
import io.quorate.raftstore.raft.ready.HardState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;

/// Measures how many bytes the log writes for each byte of entries, and how long it takes to read it
/// again. `docs/internals/testing.md` has the command.
public final class LogMeter {
    private static final int ENTRY_BYTES = 1024;
    private static final int GROUPS = 1000;
    private static final int ENTRIES_PER_WRITE = 4;

    /// So much of the engine is written before it flushes, and all groups let their log go.
    private static final long FLUSH_BYTES = 64L << 20;

    private final Path directory;
    private final LogWorld world = new LogWorld();
    private final Random chance = new Random(1);
    private final TreeMap<GroupId, GroupLog> groups = new TreeMap<>();
    private final byte[] data = new byte[ENTRY_BYTES];

    private LogMeter(Path directory) {
        this.directory = directory;
        chance.nextBytes(data);
    }

    public static void main(String[] arguments) throws IOException {
        long bytes = Long.getLong("log.mib", 256) << 20;
        Path root = Path.of(arguments.length > 0 ? arguments[0] : "target/log-meter");
        new LogMeter(root.resolve("plain")).plain(bytes / 32);
        new LogMeter(root.resolve("mixed")).mixed(bytes);
        new LogMeter(root.resolve("replay")).replay(bytes);
    }

    /// One group, one entry a record, nothing purged.
    private void plain(long bytes) throws IOException {
        Env env = world.env(LogWorld.NODE, new MachineDisk(directory));
        RaftLog log = RaftLog.open(env, LogConfig.standard(7));
        long before = deviceBytes();
        for (long written = 0; written < bytes; written += ENTRY_BYTES) {
            write(log, LogWorld.G2, 1);
            log.tidyUp();
        }
        print("one entry a record, no purge", env, bytes, deviceBytes() - before);
        log.close();
    }

    /// A log of one entry a record, over all groups, read again. It is written without syncs.
    private void replay(long bytes) throws IOException {
        Env env = world.env(LogWorld.NODE, new MachineDisk(directory));
        LogConfig standard = LogConfig.standard(7);
        RaftLog log =
                RaftLog.open(
                        env,
                        new LogConfig(7, standard.segmentBytes(), standard.extentBytes(), true));
        for (long written = 0; written < bytes; written += ENTRY_BYTES) {
            write(log, new GroupId(2 + chance.nextInt(GROUPS)), 1);
        }
        log.close();
        long from = System.nanoTime();
        RaftLog.open(env, standard).close();
        System.out.printf(
                "%d MiB of entries read in %.2f s%n",
                bytes >> 20, (System.nanoTime() - from) / 1e9);
    }

    /// Most writes go to a tenth of the groups. A flush lets every log go, but for a few groups whose state
    /// machine never says that anything is durable.
    private void mixed(long bytes) throws IOException {
        Env env = world.env(LogWorld.NODE, new MachineDisk(directory));
        RaftLog log = RaftLog.open(env, LogConfig.standard(7));
        for (long id = 2; id < GROUPS + 2; id++) {
            write(log, new GroupId(id), 1);
        }
        long before = deviceBytes();
        long unflushed = 0;
        for (long written = 0; written < bytes; written += ENTRIES_PER_WRITE * ENTRY_BYTES) {
            int range = chance.nextInt(10) == 0 ? GROUPS - 10 : GROUPS / 10;
            write(log, new GroupId(2 + chance.nextInt(range)), ENTRIES_PER_WRITE);
            unflushed += ENTRIES_PER_WRITE * ENTRY_BYTES;
            if (unflushed >= FLUSH_BYTES) {
                unflushed = 0;
                flush(log);
            }
            log.tidyUp();
            moveWhatHoldsUp(log);
        }
        print("1,000 groups, hot and cold, purged", env, bytes, deviceBytes() - before);
        log.close();
    }

    private void moveWhatHoldsUp(RaftLog log) {
        for (GroupId id : log.holdingUp()) {
            GroupLog group = group(log, id);
            LogBatch batch = new LogBatch();
            EntriesItem moved =
                    batch.move(
                            id,
                            group.entries(
                                    group.firstIndex(), group.lastIndex() + 1, Long.MAX_VALUE));
            log.write(batch);
            group.appended(moved);
        }
    }

    private void flush(RaftLog log) {
        LogBatch batch = new LogBatch();
        for (GroupLog group : groups.values()) {
            boolean flushes = group.group().value() < GROUPS - 8;
            if (flushes && group.lastIndex() >= group.firstIndex()) {
                long last = group.lastIndex();
                batch.compact(group.group(), last, group.term(last));
                group.compacted(last, group.term(last));
            }
        }
        log.write(batch);
    }

    private void write(RaftLog log, GroupId id, int count) {
        GroupLog group = group(log, id);
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            entries.add(
                    new Entry(
                            1, group.lastIndex() + 1 + i, EntryKind.NORMAL, ByteSlice.wrap(data)));
        }
        LogBatch batch = new LogBatch();
        EntriesItem item = batch.append(id, entries);
        batch.hardState(id, new HardState(1, 1, group.lastIndex(), 1));
        log.write(batch);
        group.appended(item);
    }

    private GroupLog group(RaftLog log, GroupId id) {
        return groups.computeIfAbsent(id, _ -> LogWorld.group(log, id));
    }

    private static void print(String what, Env env, long entryBytes, long deviceBytes) {
        long records =
                env.metrics()
                        .snapshot()
                        .getOrDefault("quorate_raftstore_log_written_bytes_total", 0L);
        System.out.printf(
                "%-40s %.3f bytes of records and %.3f bytes to the disk for each byte of entries%n",
                what, (double) records / entryBytes, (double) deviceBytes / entryBytes);
    }

    /// What was written to the disk on which the directory lies, by anybody: run this alone.
    private long deviceBytes() throws IOException {
        Files.createDirectories(directory);
        long device = ((Number) Files.getAttribute(directory, "unix:dev")).longValue();
        Path stat = Path.of("/sys/dev/block/%d:%d/stat".formatted(device >> 8, device & 0xff));
        String[] numbers = Files.readString(stat).trim().split("\\s+");
        return Long.parseLong(numbers[6]) * 512;
    }
}
