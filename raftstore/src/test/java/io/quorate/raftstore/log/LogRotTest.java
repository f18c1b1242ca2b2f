package io.quorate.raftstore.log;

import static io.quorate.raftstore.log.LogWorld.G2;
import static io.quorate.raftstore.log.LogWorld.G3;
import static io.quorate.raftstore.log.LogWorld.append;
import static io.quorate.raftstore.log.LogWorld.contents;
import static io.quorate.raftstore.log.LogWorld.entry;
import static io.quorate.raftstore.log.LogWorld.group;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.raft.message.Entry;
import io.quorate.raftstore.raft.message.EntryKind;
import io.quorate.raftstore.raft.ready.HardState;
import io.quorate.testing.DefaultTier;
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

/// What was synced is damaged, at every place: each group is whole afterwards, or known to be damaged.
@DefaultTier
@Scaled
class LogRotTest {
    private static final String FILE = LogFormat.path(1);
    private static final GroupId G4 = new GroupId(4);

    private final LogWorld world = new LogWorld();
    private final FakeDisk disk = new FakeDisk();

    /// What each group had durably.
    private final TreeMap<GroupId, Content> written = new TreeMap<>();

    private record Content(List<String> entries, HardState state) {}

    @Test
    void anyByteOfARecordInTheMiddleDamagesItsGroupAlone() throws IOException {
        List<Integer> starts = fourRecords();
        byte[] whole = disk.content(FILE);
        for (int at = starts.get(1); at < endOf(whole, starts.get(1)); at++) {
            byte[] rotten = whole.clone();
            rotten[at] ^= 0x55;
            assertThat(damagedAfter(rotten)).as("byte %d", at).containsExactly(G3);
        }
    }

    @Test
    void anyByteOfTheLastRecordsIsMissedWhenAMarkFollows() throws IOException {
        List<Integer> starts = fourRecords();
        byte[] whole = disk.content(FILE);
        List<GroupId> owners = List.of(G2, G3, G2, G4);
        for (int record = 0; record < 4; record++) {
            for (int at = starts.get(record); at < endOf(whole, starts.get(record)); at++) {
                byte[] rotten = whole.clone();
                rotten[at] ^= 0x55;
                assertThat(damagedAfter(rotten))
                        .as("byte %d", at)
                        .containsExactly(owners.get(record));
            }
        }
    }

    /// Between two indexes too: the records behind a lost one say whose it was.
    @Test
    void rotUnderLoadDamagesOnlyWhomItHits() throws IOException {
        RaftLog log = world.open(disk, new LogConfig(7, 64 << 10, 16 << 10, false));
        LogBatch births = new LogBatch();
        for (int id = 10; id < 500; id++) {
            births.hardState(new GroupId(id), state(1));
            written.put(new GroupId(id), new Content(List.of(), state(1)));
        }
        log.write(births);
        log.writeMark();
        for (GroupId id : List.of(G2, G3, G2, G4, G3)) {
            GroupLog group = group(log, id);
            append(log, group, entry(group.lastIndex() + 1, 1, "d".repeat(900)));
            written.put(id, new Content(contents(group), HardState.INITIAL));
        }
        log.close();
        byte[] whole = disk.content(FILE);
        List<Integer> starts = starts(whole);
        List<GroupId> owners = List.of(G2, G3, G2, G4);
        for (int record = 0; record < owners.size(); record++) {
            int start = starts.get(2 + record);
            for (int at = start; at < endOf(whole, start); at += 7) {
                byte[] rotten = whole.clone();
                rotten[at] ^= 0x55;
                assertThat(damagedAfter(rotten))
                        .as("byte %d", at)
                        .containsExactly(owners.get(record));
            }
        }
        byte[] holed = whole.clone();
        Arrays.fill(holed, starts.get(2) + 500, starts.get(4) + 500, (byte) 1);
        assertThat(damagedAfter(holed)).containsExactly(G2, G3);
    }

    @Test
    void noByteOfTheHeaderMatters() throws IOException {
        fourRecords();
        byte[] whole = disk.content(FILE);
        for (int at = 0; at < LogFormat.SEGMENT_HEADER_BYTES; at += at < 64 ? 1 : 64) {
            byte[] rotten = whole.clone();
            rotten[at] ^= 0x55;
            assertThat(damagedAfter(rotten)).as("byte %d", at).isEmpty();
        }
    }

    @Test
    void aFileCutShortAnywhereDamagesWhatItHeld() throws IOException {
        List<Integer> starts = fourRecords();
        byte[] whole = disk.content(FILE);
        int step = 256;
        for (int length = 0; length < endOf(whole, starts.get(4)); length += step) {
            step = length < LogFormat.SEGMENT_HEADER_BYTES ? step : 1;
            assertThat(damagedAfter(Arrays.copyOf(whole, length)))
                    .as("length %d", length)
                    .contains(G2, G3, G4);
        }
    }

    @Test
    void groupsThatLostEveryTraceAreDamagedToo() throws IOException {
        RaftLog log = world.open(disk);
        append(log, group(log, G2), entry(1, 1, "only trace"));
        append(log, group(log, G3), entry(1, 1, "b"));
        log.close();
        byte[] bytes = disk.content(FILE);
        List<Integer> starts = starts(bytes);
        // The second record proves that there was a first one, but its index goes with its payload.
        Arrays.fill(bytes, starts.get(0), starts.get(1), (byte) 0);
        bytes[starts.get(1) + LogFormat.RECORD_HEADER_BYTES] ^= 1;
        // It is itself in doubt, so another one must speak for it.
        disk.plant(FILE, bytes);
        RaftLog again = world.open(disk);
        assertThat(again.isDamaged(G2)).isFalse();
        LogBatch note = again.meet(G2);
        assertThat(note).as("to be written before anything of the group").isNotNull();
        if (note != null) {
            again.write(note);
        }
        assertThat(again.isDamaged(G2)).isTrue();
        LogBatch end = again.metAll();
        assertThat(end).isNotNull();
        if (end != null) {
            again.write(end);
        }
        assertThat(again.meet(G4)).as("a group that is new").isNull();
        again.close();
        RaftLog last = world.open(disk);
        assertThat(last.isDamaged(G2)).isTrue();
        assertThat(last.meet(G4)).isNull();
        assertThat(last.isDamaged(G4)).isFalse();
    }

    @Test
    void aDamagedGroupIsSoUntilItIsGivenASnapshot() throws IOException {
        List<Integer> starts = fourRecords();
        disk.damage(FILE, starts.get(1) + 40);
        RaftLog log = world.open(disk);
        GroupLog three = group(log, G3);
        assertThat(three.lastIndex()).isZero();
        LogBatch begin = new LogBatch();
        begin.beginSnapshot(G3, 9, 4);
        log.write(begin);
        three.beganSnapshot(9, 4);
        append(log, three, entry(10, 4, "after"));
        assertThat(log.isDamaged(G3)).isFalse();
        log.close();
        RaftLog again = world.open(disk);
        assertThat(again.isDamaged(G3)).isFalse();
        assertThat(contents(group(again, G3))).containsExactly("10/4 after");
    }

    @Test
    void theNoteOfTheDamageOutlivesItsSegment() throws IOException {
        List<Integer> starts = fourRecords();
        disk.damage(FILE, starts.get(1) + 40);
        RaftLog log = world.open(disk);
        GroupLog five = group(log, new GroupId(5));
        for (GroupId id : List.of(G2, G4)) {
            LogBatch compact = new LogBatch();
            compact.compact(id, 2, 1);
            log.write(compact);
        }
        for (int index = 1; index <= 100; index++) {
            append(log, five, entry(index, 1, "v".repeat(400)));
            LogBatch compact = new LogBatch();
            compact.compact(five.group(), index, 1);
            log.write(compact);
            five.compacted(index, 1);
            log.tidyUp();
        }
        assertThat(disk.exists(FILE)).isFalse();
        log.close();
        RaftLog again = world.open(disk);
        assertThat(again.isDamaged(G3)).isTrue();
        assertThat(again.isDamaged(G2)).isFalse();
    }

    /// Clients may store copies of a log. Where the head of their record rots, their data is searched.
    @Test
    void recordsInTheDataOfEntriesAreNone() throws IOException {
        byte[] ghost = ghostRecord();
        for (int shift = 0; shift < LogFormat.RECORD_ALIGNMENT_BYTES; shift++) {
            FakeDisk fresh = new FakeDisk();
            RaftLog log = world.open(fresh);
            byte[] data = new byte[shift + ghost.length];
            System.arraycopy(ghost, 0, data, shift, ghost.length);
            LogBatch batch = new LogBatch();
            batch.append(G2, List.of(new Entry(1, 1, EntryKind.NORMAL, ByteSlice.wrap(data))));
            log.write(batch);
            append(log, group(log, G4), entry(1, 1, "next"));
            log.close();
            fresh.damage(FILE, LogFormat.SEGMENT_HEADER_BYTES);
            RaftLog again = world.open(fresh);
            assertThat(again.isDamaged(G2)).isTrue();
            assertThat(contents(group(again, G3))).as("shift %d", shift).isEmpty();
            assertThat(contents(group(again, G4))).containsExactly("1/1 next");
        }
    }

    /// The second record of another log, which holds an entry.
    private byte[] ghostRecord() throws IOException {
        FakeDisk other = new FakeDisk();
        RaftLog log = world.open(other);
        GroupLog three = group(log, G3);
        append(log, three, entry(1, 1, "a"));
        append(log, three, entry(2, 1, "ghost"));
        log.close();
        byte[] bytes = other.content(FILE);
        int start = starts(bytes).get(1);
        return Arrays.copyOfRange(bytes, start, endOf(bytes, start));
    }

    /// Some groups, some segments, marks; then a hole of any size anywhere before the last mark, which
    /// must be left to speak for the end of the log.
    @Test
    void noHoleIsPassedOverInSilence() throws IOException {
        int unharmed = 0;
        for (int seed : Seeds.of(400, 10_000)) {
            Random chance = new Random(seed);
            FakeDisk fresh = new FakeDisk();
            writeSome(fresh, chance);
            List<String> files =
                    fresh.list("raft").stream().filter(name -> name.endsWith(".log")).toList();
            String path = "raft/" + files.get(chance.nextInt(files.size()));
            byte[] bytes = fresh.content(path);
            int from = chance.nextInt(bytes.length);
            int length = 1 << chance.nextInt(13);
            int end = path.equals(lastFile(fresh)) ? starts(bytes).getLast() : bytes.length;
            for (int at = from; at < Math.min(end, from + length); at++) {
                bytes[at] = (byte) chance.nextInt(256);
            }
            fresh.plant(path, bytes);
            List<GroupId> damaged = check(fresh, "seed " + seed);
            unharmed += written.size() - damaged.size();
        }
        assertThat(unharmed).as("groups that go on").isGreaterThan(900);
    }

    private void writeSome(FakeDisk fresh, Random chance) throws IOException {
        written.clear();
        RaftLog log = world.open(fresh);
        List<GroupLog> groups = new ArrayList<>();
        for (int id = 2; id < 7; id++) {
            groups.add(group(log, new GroupId(id)));
        }
        TreeMap<GroupId, HardState> states = new TreeMap<>();
        int writes = 1 + chance.nextInt(80);
        for (int i = 0; i < writes; i++) {
            GroupLog group = groups.get(chance.nextInt(1 + chance.nextInt(groups.size())));
            if (chance.nextInt(4) == 0) {
                LogBatch batch = new LogBatch();
                HardState state = state(i + 1);
                batch.hardState(group.group(), state);
                log.write(batch);
                states.put(group.group(), state);
            } else {
                String data = i + "-" + "d".repeat(chance.nextInt(700));
                append(log, group, entry(group.lastIndex() + 1, 1, data));
            }
            if (chance.nextInt(5) == 0 && log.needsMark()) {
                log.writeMark();
            }
        }
        if (log.needsMark()) {
            log.writeMark();
        }
        for (GroupLog group : groups) {
            written.put(
                    group.group(),
                    new Content(
                            contents(group),
                            states.getOrDefault(group.group(), HardState.INITIAL)));
        }
        log.close();
    }

    /// Opens a log with these bytes, twice; returns the damaged groups.
    private List<GroupId> damagedAfter(byte[] bytes) throws IOException {
        FakeDisk damaged = disk.copy();
        damaged.plant(FILE, bytes);
        return check(damaged, "");
    }

    private List<GroupId> check(FakeDisk damaged, String where) throws IOException {
        byte[] found = damaged.content(lastFile(damaged));
        List<GroupId> first = checkOnce(damaged, where);
        assertThat(first.isEmpty() || !Arrays.equals(found, damaged.content(lastFile(damaged))))
                .as("%s: what was found is noted", where)
                .isTrue();
        byte[] before = damaged.content(lastFile(damaged));
        List<GroupId> second = checkOnce(damaged, where);
        assertThat(second).as("%s, again", where).isEqualTo(first);
        assertThat(damaged.content(lastFile(damaged)))
                .as("%s: what is known is not found out again", where)
                .isEqualTo(before);
        return first;
    }

    private static String lastFile(FakeDisk disk) {
        return "raft/"
                + disk.list("raft").stream()
                        .filter(name -> name.endsWith(".log"))
                        .toList()
                        .getLast();
    }

    private List<GroupId> checkOnce(FakeDisk damaged, String where) throws IOException {
        RaftLog log = world.open(damaged);
        List<GroupId> found = new ArrayList<>();
        written.forEach((id, content) -> {
            LogBatch note = log.meet(id);
            if (note != null) {
                log.write(note);
            }
            GroupLog group = group(log, id);
            if (log.isDamaged(id)) {
                found.add(id);
                assertThat(group.lastIndex()).isZero();
            } else {
                assertThat(contents(group).equals(content.entries()))
                        .as("%s, %s has %d to %d", where, id, group.firstIndex(), group.lastIndex())
                        .isTrue();
                assertThat(group.hardState()).as("%s, %s", where, id).isEqualTo(content.state());
            }
        });
        log.close();
        return found;
    }

    /// G2, G3 with a vote, G2 again, G4, and a mark; returns where the records start.
    private List<Integer> fourRecords() throws IOException {
        RaftLog log = world.open(disk);
        GroupLog two = group(log, G2);
        LogBatch vote = new LogBatch();
        vote.hardState(G3, state(7));
        append(log, two, entry(1, 1, "first"));
        log.write(vote);
        append(log, two, entry(2, 1, "third"));
        append(log, group(log, G4), entry(1, 1, "fourth"));
        log.writeMark();
        log.close();
        written.put(G2, new Content(List.of("1/1 first", "2/1 third"), HardState.INITIAL));
        written.put(G3, new Content(List.of(), state(7)));
        written.put(G4, new Content(List.of("1/1 fourth"), HardState.INITIAL));
        List<Integer> starts = starts(disk.content(FILE));
        assertThat(starts).hasSize(5);
        return starts;
    }

    private static HardState state(long term) {
        return new HardState(term, 1, 0, 0);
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

    /// Where a record's bytes end; zeros up to the next one are not covered by any checksum.
    private static int endOf(byte[] bytes, int start) {
        int payload = ByteBuffer.wrap(bytes).getInt(start + 4);
        return start + LogFormat.RECORD_HEADER_BYTES + payload + LogFormat.RECORD_TRAILER_BYTES;
    }
}
