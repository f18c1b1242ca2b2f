package io.quorate.raftstore.log;

import static io.quorate.raftstore.log.LogWorld.G2;
import static io.quorate.raftstore.log.LogWorld.G3;
import static io.quorate.raftstore.log.LogWorld.append;
import static io.quorate.raftstore.log.LogWorld.contents;
import static io.quorate.raftstore.log.LogWorld.entry;
import static io.quorate.raftstore.log.LogWorld.group;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.raft.message.Entry;
import io.quorate.raftstore.raft.ready.HardState;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Power cuts at every place.
@Scaled
class LogDamageTest {
    private static final String FILE = LogFormat.path(1);

    private final LogWorld world = new LogWorld();

    @Test
    void aLastRecordTornAnywhereIsCut() throws IOException {
        FakeDisk disk = new FakeDisk();
        List<Integer> starts = threeRecords(disk);
        byte[] whole = disk.content(FILE);
        int end = endOf(whole);
        for (int cut = starts.get(2); cut < end; cut++) {
            byte[] torn = whole.clone();
            Arrays.fill(torn, cut, end, (byte) 0);
            checkCutAfterTwo(disk, torn);
        }
    }

    @Test
    void aLastRecordWithAnyByteLostIsCut() throws IOException {
        FakeDisk disk = new FakeDisk();
        List<Integer> starts = threeRecords(disk);
        byte[] whole = disk.content(FILE);
        int end = endOf(whole);
        for (int at = starts.get(2); at < end; at++) {
            byte[] torn = whole.clone();
            torn[at] ^= 0x55;
            checkCutAfterTwo(disk, torn);
        }
    }

    /// What followed a torn record must not seem to follow the one that takes its place, however long
    /// that is.
    @Test
    void whatFollowsATornRecordNeverComesBack() throws IOException {
        FakeDisk disk = new FakeDisk();
        RaftLog log = world.open(disk);
        GroupLog two = group(log, G2);
        append(log, two, entry(1, 1, "first"));
        append(log, two, entry(2, 1, "t".repeat(100)));
        append(log, group(log, G3), entry(1, 1, "ghost"));
        log.close();
        byte[] bytes = disk.content(FILE);
        List<Integer> starts = starts(bytes);
        bytes[starts.get(1) + LogFormat.RECORD_HEADER_BYTES + 20] ^= 1;
        forgetSync(bytes, starts.get(2));
        disk.plant(FILE, bytes);
        for (int length = 0; length < 120; length++) {
            FakeDisk copy = disk.copy();
            RaftLog again = world.open(copy);
            append(again, group(again, G2), entry(2, 1, "n".repeat(length)));
            again.close();
            RaftLog last = world.open(copy);
            assertThat(group(last, G2).lastIndex()).isEqualTo(2);
            assertThat(contents(group(last, G3))).as("length %d", length).isEmpty();
        }
    }

    /// Makes of a record one that was written before anything but the first was known to be synced.
    private static void forgetSync(byte[] bytes, int start) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        LogFormat.RecordHeader found = LogFormat.decodeRecordHeader(buffer, start);
        assertThat(found).isNotNull();
        if (found != null) {
            LogFormat.RecordHeader earlier =
                    new LogFormat.RecordHeader(found.payloadBytes(), found.lsn(), 1, found.salt());
            LogFormat.encode(earlier, buffer, start);
            int length = LogFormat.RECORD_HEADER_BYTES + found.payloadBytes();
            buffer.putInt(start + length, LogFormat.checksum(buffer, start, length));
        }
    }

    @Test
    void nothingSyncedIsLostWhereverThePowerOrTheProcessEnds() {
        for (int seed : Seeds.of(500, 20_000)) {
            new PowerCuts(seed).run();
        }
    }

    /// Random writes to two groups with compaction, cut off at a random disk operation, several
    /// times over on the same disk. At times only the process ends.
    private final class PowerCuts {
        private final int seed;
        private final Random chance;
        private final FakeDisk disk = new FakeDisk();
        private final TreeMap<GroupId, List<Entry>> synced = new TreeMap<>();
        private final TreeMap<GroupId, Long> compacted = new TreeMap<>();
        private final TreeMap<GroupId, HardState> states = new TreeMap<>();
        private final TreeMap<GroupId, HardState> statesTried = new TreeMap<>();

        PowerCuts(int seed) {
            this.seed = seed;
            this.chance = new Random(seed);
        }

        void run() {
            for (int life = 0; life < 4; life++) {
                disk.stopAfter(chance.nextInt(60));
                try {
                    liveUntilTheCut();
                } catch (FakeDisk.Stopped stopped) {
                    if (chance.nextInt(3) == 0) {
                        disk.restartProcess();
                    } else {
                        disk.powerOn(chance);
                    }
                }
                check();
            }
        }

        private void liveUntilTheCut() {
            RaftLog log = world.open(disk);
            List<GroupLog> groups = List.of(group(log, G2), group(log, G3));
            groups.forEach(this::adopt);
            while (true) {
                GroupLog group = groups.get(chance.nextInt(2));
                switch (chance.nextInt(7)) {
                    case 3 -> move(log, group);
                    case 0 -> compact(log, group);
                    case 1 -> vote(log, group);
                    case 2 -> {
                        if (log.needsMark()) {
                            log.writeMark();
                        }
                    }
                    default -> write(log, group);
                }
            }
        }

        /// What was not synced but survived counts as there from now on.
        private void adopt(GroupLog group) {
            List<Entry> all = new ArrayList<>();
            for (long at = group.firstIndex(); at <= group.lastIndex(); at++) {
                all.addAll(group.entries(at, at + 1, 0));
            }
            synced.put(group.group(), all);
            compacted.put(group.group(), group.firstIndex() - 1);
            states.put(group.group(), group.hardState());
            statesTried.put(group.group(), group.hardState());
        }

        private void write(RaftLog log, GroupLog group) {
            long overlap = Math.min(chance.nextInt(3), group.lastIndex() - group.firstIndex() + 1);
            long first = group.lastIndex() + 1 - overlap;
            List<Entry> entries = new ArrayList<>();
            int count = 1 + chance.nextInt(4);
            for (int i = 0; i < count; i++) {
                String data = "s" + seed + "-" + "d".repeat(chance.nextInt(600));
                entries.add(entry(first + i, 1 + seed, data));
            }
            List<Entry> model = model(group);
            while (!model.isEmpty() && model.getLast().index() >= first) {
                model.removeLast();
            }
            append(log, group, entries.toArray(Entry[]::new));
            model.addAll(entries);
        }

        private List<Entry> model(GroupLog group) {
            return synced.computeIfAbsent(group.group(), _ -> new ArrayList<>());
        }

        private void vote(RaftLog log, GroupLog group) {
            HardState state = new HardState(chance.nextInt(100), 1, 0, 0);
            statesTried.put(group.group(), state);
            LogBatch batch = new LogBatch();
            batch.hardState(group.group(), state);
            log.write(batch);
            states.put(group.group(), state);
        }

        private void compact(RaftLog log, GroupLog group) {
            long index = group.lastIndex() - chance.nextInt(3);
            if (index < group.firstIndex()) {
                return;
            }
            long term = group.term(index);
            group.compacted(index, term);
            compacted.put(group.group(), index);
            model(group).removeIf(entry -> entry.index() <= index);
            LogBatch batch = new LogBatch();
            batch.compact(group.group(), index, term);
            log.write(batch);
            log.tidyUp();
        }

        /// Ends in the same log, wherever the cut comes.
        private void move(RaftLog log, GroupLog group) {
            if (group.lastIndex() < group.firstIndex()) {
                return;
            }
            LogBatch batch = new LogBatch();
            EntriesItem moved =
                    batch.move(
                            group.group(),
                            group.entries(
                                    group.firstIndex(), group.lastIndex() + 1, Long.MAX_VALUE));
            log.write(batch);
            if (chance.nextBoolean()) {
                log.tidyUp();
            }
            group.appended(moved);
            log.tidyUp();
        }

        private void check() {
            RaftLog log = world.open(disk.copy());
            for (GroupId id : synced.keySet()) {
                GroupLog group = group(log, id);
                for (Entry entry : synced.get(id)) {
                    assertThat(group.entries(entry.index(), entry.index() + 1, 0))
                            .as("seed %d", seed)
                            .containsExactly(entry);
                }
                assertThat(group.hardState())
                        .as("seed %d", seed)
                        .isIn(states.get(id), statesTried.get(id));
                assertThat(group.firstIndex() - 1)
                        .as("seed %d", seed)
                        .isLessThanOrEqualTo(compacted.get(id));
                assertThat(group.term(group.firstIndex() - 1))
                        .as("seed %d", seed)
                        .isEqualTo(group.firstIndex() == 1 ? 0 : 1 + seed);
            }
        }
    }

    /// Three entries in three records; returns where the records start.
    private List<Integer> threeRecords(FakeDisk disk) throws IOException {
        RaftLog log = world.open(disk);
        GroupLog two = group(log, G2);
        append(log, two, entry(1, 1, "first"));
        append(log, two, entry(2, 1, "second!"));
        append(log, two, entry(3, 1, "the third"));
        log.close();
        List<Integer> starts = starts(disk.content(FILE));
        assertThat(starts).hasSize(3);
        return starts;
    }

    private static List<Integer> starts(byte[] bytes) {
        List<Integer> starts = new ArrayList<>();
        for (int at = LogFormat.SEGMENT_HEADER_BYTES; at < bytes.length - 8; at += 8) {
            if (ByteBuffer.wrap(bytes).getInt(at) == LogFormat.RECORD_MAGIC) {
                starts.add(at);
            }
        }
        return starts;
    }

    private void checkCutAfterTwo(FakeDisk like, byte[] bytes) throws IOException {
        FakeDisk disk = like.copy();
        disk.plant(FILE, bytes);
        RaftLog log = world.open(disk);
        GroupLog two = group(log, G2);
        assertThat(contents(two)).containsExactly("1/1 first", "2/1 second!");
        assertThat(log.isDamaged(G2)).isFalse();
        append(log, two, entry(3, 2, "another"));
        log.close();
        assertThat(contents(group(world.open(disk), G2)))
                .containsExactly("1/1 first", "2/1 second!", "3/2 another");
    }

    private static int endOf(byte[] bytes) {
        int end = bytes.length;
        while (bytes[end - 1] == 0) {
            end--;
        }
        return end;
    }
}
