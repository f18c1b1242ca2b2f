package io.quorate.raftstore.log;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.metrics.Latency;
import io.quorate.raftstore.api.GroupId;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The log of a store: all its groups' entries and hard states, in segments. Written by one thread;
/// [GroupLog]s read from it on theirs.
///
/// Invariant: `durableLsn <= lastLsn`, and a segment is only begun when they are equal.
public final class RaftLog implements Closeable {
    private static final Logger logger = LoggerFactory.getLogger(RaftLog.class);
    private static final String LOCK = LogFormat.DIRECTORY + "/LOCK";

    /// A record says what its segment holds so far when so many times as much was written since that
    /// was last said: it costs no more than that part of the log.
    private static final int INDEX_SHARE = 64;

    /// A mark says it anyway if that is news and takes no more than two pages of the disk.
    private static final int INDEX_IN_MARK_BYTES_MAX = 8 << 10;

    /// And so often at least: marks rot too, and nobody could tell that nothing else was lost.
    private static final int MARKS_PER_INDEX = 32;

    /// With so many segments, groups that need the oldest one are asked to let it go.
    private static final int SEGMENTS_BEFORE_ASKING = 4;

    private final Env env;
    private final LogConfig config;
    private final Closeable lock;
    private final TimedDisk disk;
    private final RecordEncoder encoder = new RecordEncoder();
    private final Ledger ledger;
    private final Quarantine quarantine;
    private final Spares spares;
    private final LongAdder fsyncs;
    private final Latency fsyncLatency;
    private final LongAdder writtenBytes;

    /// By sequence. Changed by the writer, read by all.
    private final ConcurrentSkipListMap<Long, Segment> segments = new ConcurrentSkipListMap<>();

    /// As of which entry groups were destroyed here. Changed by the writer, read by all.
    private final ConcurrentSkipListMap<GroupId, Long> tombstones = new ConcurrentSkipListMap<>();

    /// What was found and not yet asked for.
    private final ConcurrentSkipListMap<GroupId, GroupLog> recovered;

    /// Copies of old entries whose groups may still read the originals.
    private final ArrayDeque<EntriesItem> moving = new ArrayDeque<>();

    private Segment active;
    private SegmentContents contentsBefore;
    private SegmentContents contents;
    private final RecentRecords recent = new RecentRecords();
    private long bytesSinceIndex;
    private int marksSinceIndex;
    private boolean itemsSinceIndex;
    private long lastLsn;
    private long durableLsn;
    private boolean markIsLast;

    /// The segment with the newest note of the quarantine.
    private long quarantineSequence;

    /// The oldest segment that groups were asked to let go.
    private long askedFor;

    private volatile boolean full;
    private volatile boolean savesSpace;
    private volatile boolean failed;

    /// Opens the log of the node's store, making it if there is none. Throws a [QuorateException]
    /// if it is of a newer format, or belongs to someone else. Damage does not stop it: the groups that
    /// it concerns are [damaged][#isDamaged].
    public static RaftLog open(Env env, LogConfig config) {
        try {
            Closeable lock = env.disk().lock(LOCK);
            try {
                return new RaftLog(env, config, lock);
            } catch (IOException | RuntimeException e) {
                lock.close();
                throw e;
            }
        } catch (IOException e) {
            throw new QuorateException(
                            ErrorCode.IO_ERROR,
                            "cannot open the log of " + env.node() + ": " + e.getMessage(),
                            e)
                    .withHint(
                            "A node needs a data directory of its own that it can write to and no"
                                    + " other process uses.");
        }
    }

    private RaftLog(Env env, LogConfig config, Closeable lock) throws IOException {
        this.env = env;
        this.config = config;
        this.lock = lock;
        this.fsyncs = env.metrics().counter("quorate_raftstore_fsyncs_total");
        this.fsyncLatency = env.metrics().latency("quorate_raftstore_fsync_seconds");
        this.writtenBytes = env.metrics().counter("quorate_raftstore_log_written_bytes_total");
        this.disk = new TimedDisk(env.disk(), env.clock());
        this.spares = new Spares(env, disk, config);
        LogRecovery.Recovered found = new LogRecovery(env, disk, config, new Reader()).run();
        this.ledger = found.ledger();
        this.quarantine = found.quarantine();
        this.contentsBefore = found.contentsBefore();
        this.contents = found.contents();
        this.bytesSinceIndex = Long.MAX_VALUE / 2;
        this.recovered = new ConcurrentSkipListMap<>(found.groups());
        this.tombstones.putAll(ledger.tombstones());
        this.lastLsn = found.nextLsn() - 1;
        this.durableLsn = lastLsn;
        for (Segment segment : found.segments()) {
            segments.put(segment.sequence(), segment);
        }
        if (segments.isEmpty()) {
            Segment first = spares.begin(1, 1);
            if (first == null) {
                throw new IOException("the disk has no room for a log");
            }
            this.active = first;
            segments.put(1L, first);
            this.contents = new SegmentContents(1);
        } else {
            this.active = segments.lastEntry().getValue();
        }
        // The log's own directory is a name too.
        disk.syncDirectory("");
        if (found.damageIsNews()) {
            noteDamage();
        }
        env.metrics().gauge("quorate_raftstore_log_bytes", this::bytes);
        env.metrics().gauge("quorate_raftstore_quarantined_groups", quarantine::size);
    }

    /// What was found is not to be met again. Without room for the note it will be.
    private void noteDamage() {
        LogBatch note = new LogBatch();
        note.add(quarantine.toItem());
        boolean noted = write(note);
        logger.error(
                "log lost records that were synced: groups join anew count={} groups={} noted={}",
                quarantine.size(),
                quarantine.toItem().groups(),
                noted);
    }

    /// The log of one group, with what was recovered of it. Once per group, before it is written to.
    /// From then on the log belongs to the caller's loop, which keeps new entries in `cache`.
    public GroupLog openGroup(GroupId group, EntryCache cache) {
        GroupLog found = recovered.remove(group);
        GroupLog groupLog = found == null ? new GroupLog(group, new Reader()) : found;
        groupLog.cacheIn(cache);
        return groupLog;
    }

    /// As [#openGroup], of a group whose state is not on this node: entries that are left of it are of
    /// no use. Only what it promised holds.
    public GroupLog openGroupAnew(GroupId group, EntryCache cache) {
        GroupLog found = openGroup(group, cache);
        if (found.lastIndex() == 0) {
            return found;
        }
        GroupLog anew = new GroupLog(group, new Reader());
        anew.recovered(found.hardState());
        anew.cacheIn(cache);
        return anew;
    }

    /// As of which entry the group was destroyed here; 0 if it never was.
    public long tombstone(GroupId group) {
        return tombstones.getOrDefault(group, 0L);
    }

    /// Whether something may be missing that the group had durably here: an acknowledgement, a vote.
    /// Its log is empty then. It may only take part again as a newcomer, who gets all from a leader.
    public boolean isDamaged(GroupId group) {
        return quarantine.contains(group);
    }

    /// Whether it is known to have lost something that was synced, of any group.
    public boolean hasDamage() {
        return !quarantine.isEmpty();
    }

    /// Whether the log of a group that is not open begins after a state that no snapshot is about to restore.
    public boolean needsState(GroupId group) {
        GroupLog found = recovered.get(group);
        return found != null && found.firstIndex() > 1 && found.installingIndex() == 0;
    }

    /// Whether a group that is not open has or had entries here.
    public boolean hasTraceOf(GroupId group) {
        GroupLog found = recovered.get(group);
        return (found != null && found.lastIndex() > 0) || tombstone(group) > 0 || isDamaged(group);
    }

    /// Says that a group is about to be opened. Where damage may have taken every trace of a group, the
    /// group counts as damaged from now on, and what is returned must be written before anything else
    /// is of it; null if there is nothing to write.
    public @Nullable LogBatch meet(GroupId group) {
        return quarantine.takeInStranger(group) ? noted() : null;
    }

    /// Says that every group which had anything here was opened. Returns what must be written before
    /// any other group is opened; null for nothing.
    public @Nullable LogBatch metAll() {
        return quarantine.endStrangers() ? noted() : null;
    }

    private LogBatch noted() {
        LogBatch note = new LogBatch();
        note.add(quarantine.toItem());
        return note;
    }

    /// The groups of which entries were found that nobody opened.
    public List<GroupId> unopened() {
        return recovered.values().stream()
                .filter(group -> group.lastIndex() > 0)
                .map(GroupLog::group)
                .toList();
    }

    /// Gives up what was recovered of a group that nobody opened. Returns what must be written for it.
    public LogBatch discard(GroupId group) {
        GroupLog found =
                Check.present(recovered.remove(group), "only what was recovered is discarded");
        LogBatch batch = new LogBatch();
        batch.destroy(group, Math.max(1, found.hardState().commit()));
        return batch;
    }

    /// The groups that nobody opened and whose snapshot was begun to be installed and not ended.
    public List<GroupId> unfinished() {
        return recovered.values().stream()
                .filter(group -> group.installingIndex() != 0)
                .map(GroupLog::group)
                .toList();
    }

    /// Whether an [unfinished][#unfinished] group has no snapshot file. That file is deleted only after the end of the installation
    /// is synced, so the log has then lost its tail, which may concern any group.
    public boolean hasLostTail(Predicate<GroupLog> hasSnapshot) {
        return recovered.values().stream()
                .anyMatch(group -> group.installingIndex() != 0 && !hasSnapshot.test(group));
    }

    /// Marks all groups as [damaged][#isDamaged] if the log [has lost its tail][#hasLostTail]. Call this before a group is opened.
    public void checkUnfinished(Predicate<GroupLog> hasSnapshot) {
        if (hasLostTail(hasSnapshot)) {
            quarantine.addAll();
            recovered.replaceAll((_, group) -> LogRecovery.emptied(group, ledger, new Reader()));
            noteDamage();
        }
    }

    /// Makes a batch durable as one record. Returns after the sync; if that fails, the node halts.
    /// Answers false, with nothing written, if the disk has no room: try again later.
    public boolean write(LogBatch batch) {
        Check.that(!batch.isEmpty(), "a batch holds something");
        try {
            if (!append(batch)) {
                return false;
            }
            sync();
            return true;
        } catch (IOException e) {
            throw failed("write to the log", e);
        }
    }

    /// What the log has asked of its disk so far. For any thread; never waits for the disk.
    public TimedDisk.Totals diskTotals() {
        return disk.totals();
    }

    /// Whether the disk has no room but what is kept in reserve. Only what helps to make room should
    /// be written then. For any thread.
    public boolean isFull() {
        return full;
    }

    /// How much was written since the start. For any thread.
    public long writtenBytes() {
        return writtenBytes.sum();
    }

    /// While the disk is short of space, the log keeps no more files than it needs. For any thread.
    public void saveSpace(boolean isShort) {
        savesSpace = isShort;
    }

    /// Whether the last record is not yet covered by a later one that says it is durable.
    public boolean needsMark() {
        return durableLsn == lastLsn && !markIsLast && lastLsn > 0;
    }

    /// Whether old segments wait only until groups read the copies of their entries. Nobody says when
    /// that is so: [tidy up][#tidyUp] again before long.
    public boolean isMoving() {
        return !moving.isEmpty();
    }

    /// What is worth doing after a write, when those who waited for it were told: lets go of the
    /// oldest segments as far as nothing in them is needed, and prepares room for the next writes.
    public void tidyUp() {
        try {
            purge();
            while ((savesSpace || full) && spares.hasSurplus()) {
                spares.shrink(Long.MAX_VALUE);
            }
            boolean room = active.fillAhead(config.aheadBytes(), config.segmentBytes());
            room &= spares.complete();
            if (full == room) {
                full = !room;
                if (full) {
                    logger.error("disk full: the log takes no new entries until there is room");
                } else {
                    logger.info("disk has room again: the log takes entries");
                }
            }
        } catch (IOException e) {
            throw failed("tidy up the log", e);
        }
    }

    /// Gives one extent of the purged segments back to the file system, if any is left.
    public void releaseSpace() {
        try {
            if (spares.hasSurplus()) {
                spares.shrink(config.extentBytes());
            }
        } catch (IOException e) {
            throw failed("shrink a spare of the log", e);
        }
    }

    /// The groups because of which the oldest segment is still there, if it is time to ask them to
    /// [move][LogBatch#move] their entries or to do without them. Once for each segment.
    public List<GroupId> holdingUp() {
        long oldest = segments.firstKey();
        if (segments.size() <= (savesSpace ? 1 : SEGMENTS_BEFORE_ASKING) || oldest <= askedFor) {
            return List.of();
        }
        askedFor = oldest;
        return ledger.holdersOf(oldest);
    }

    /// Writes, without a sync, that everything so far is durable: so that later damage to the last
    /// record is known for what it is. For when the writer falls idle.
    public void writeMark() {
        Check.that(needsMark(), "a mark follows a durable record");
        try {
            // A disk without room for it does without.
            markIsLast = append(new LogBatch()) || full;
        } catch (IOException e) {
            throw failed("mark the end of the log", e);
        }
    }

    /// Writes nothing of use and waits for the disk: proof that it works.
    public void writeSyncedMark() {
        try {
            if (append(new LogBatch())) {
                sync();
            } else {
                active.touch();
            }
        } catch (IOException e) {
            throw failed("write to the log", e);
        }
    }

    /// The node starts. Writes that down; returns the record's number, greater than that of every one
    /// written before, in an earlier life of the node. Throws a [QuorateException] if there is no room.
    public long beginLife() {
        long before = lastLsn;
        writeSyncedMark();
        if (lastLsn == before) {
            throw new QuorateException(
                            ErrorCode.DISK_FULL,
                            "the disk of %s has no room, and the log's reserve is used up"
                                    .formatted(env.node()))
                    .withHint("Make a few megabytes of room, then start the node again.");
        }
        return lastLsn;
    }

    /// Whether nothing was ever written.
    public boolean isNew() {
        return lastLsn == 0;
    }

    @Override
    public void close() throws IOException {
        for (Segment segment : segments.values()) {
            segment.close();
        }
        lock.close();
    }

    private boolean append(LogBatch batch) throws IOException {
        Check.that(!failed, "a log that failed once is never written again");
        long bytesMax =
                encoder.bytesMax(batch)
                        + Math.max(contents.bytesMax(), contentsBefore.bytesMax())
                        + recent.bytesMax();
        if (!hasRoom(bytesMax) && !(beginNext() && active.reserve(bytesMax, 0))) {
            full = true;
            return false;
        }
        LogBatch.IndexItem index = dueIndex(batch.isEmpty());
        int length = encoder.encode(batch, index == null ? recent.toItem() : index);
        int padding = active.paddingAfter(length);
        int start =
                active.append(
                        encoder.seal(lastLsn + 1, durableLsn, active.salt(), padding), length);
        lastLsn++;
        markIsLast = batch.isEmpty();
        writtenBytes.add(length);
        recent.add(batch.items(), length);
        bytesSinceIndex += length;
        if (index != null) {
            bytesSinceIndex = length;
            marksSinceIndex = 0;
            itemsSinceIndex = false;
        }
        for (LogBatch.Item item : batch.items()) {
            wrote(item, start);
        }
        return true;
    }

    private boolean hasRoom(long bytes) {
        return active.isOpen()
                && (!active.hasRecords() || active.end() + bytes <= config.segmentBytes())
                && active.reserve(bytes, config.aheadBytes());
    }

    /// What the next record says of those before it; null if nothing.
    private LogBatch.@Nullable IndexItem dueIndex(boolean inMark) {
        if (!active.hasRecords()) {
            return contentsBefore.isEmpty() ? null : contentsBefore.toItem();
        }
        boolean isWorthIt = bytesSinceIndex >= (long) INDEX_SHARE * contents.bytes();
        boolean isCheap = itemsSinceIndex && contents.bytes() <= INDEX_IN_MARK_BYTES_MAX;
        marksSinceIndex += inMark ? 1 : 0;
        boolean isTime = marksSinceIndex >= MARKS_PER_INDEX;
        return isWorthIt || (inMark && (isCheap || isTime)) ? contents.toItem() : null;
    }

    private void wrote(LogBatch.Item item, int recordOffset) {
        switch (item) {
            case LogBatch.GroupItem of -> {
                itemsSinceIndex = true;
                contents.add(of.group());
                ledger.wrote(of, active.sequence());
                wrote(of, recordOffset);
            }
            case LogBatch.QuarantineItem _ -> quarantineSequence = active.sequence();
            case LogBatch.IndexItem _, LogBatch.RecentItem _ ->
                    throw Check.unreachable("the log itself says what it holds");
        }
    }

    private void wrote(LogBatch.GroupItem item, int recordOffset) {
        if (item instanceof EntriesItem entries) {
            entries.writtenTo(active.sequence(), recordOffset);
            if (entries.isCopy()) {
                moving.add(entries);
            }
        } else if (item instanceof LogBatch.DestroyItem(GroupId group, long index)) {
            tombstones.merge(group, index, Math::max);
            moving.removeIf(copy -> copy.group().equals(group));
        } else if (item instanceof LogBatch.SnapshotBeginItem begin) {
            quarantine.joined(begin.group());
        }
    }

    private void sync() throws IOException {
        if (durableLsn == lastLsn) {
            return;
        }
        if (!config.syncSkipped()) {
            long beganNanos = env.clock().nanos();
            active.sync();
            fsyncLatency.record(env.clock().nanos() - beganNanos);
        }
        fsyncs.increment();
        durableLsn = lastLsn;
    }

    /// Answers false if there is neither a spare nor room for another segment.
    private boolean beginNext() throws IOException {
        if (!active.hasRecords() && active.isOpen()) {
            return false;
        }
        sync();
        Segment next = spares.begin(active.sequence() + 1, lastLsn + 1);
        if (next == null) {
            return false;
        }
        segments.put(next.sequence(), next);
        active = next;
        contentsBefore = contents;
        contents = new SegmentContents(next.sequence());
        return true;
    }

    private void purge() throws IOException {
        while (!moving.isEmpty() && moving.getFirst().isTakenIn()) {
            moving.removeFirst();
        }
        long through = 0;
        for (long sequence : segments.keySet()) {
            if (sequence == active.sequence() || !moving.isEmpty() || !ledger.isDead(sequence)) {
                break;
            }
            through = sequence;
        }
        if (through == 0) {
            return;
        }
        LogBatch carried = new LogBatch();
        ledger.carryForward(through, carried);
        quarantine.purged(through);
        if (quarantineSequence <= through && !quarantine.isEmpty()) {
            carried.add(quarantine.toItem());
        }
        if (!carried.isEmpty()) {
            if (!append(carried)) {
                return;
            }
            sync();
        }
        while (segments.firstKey() <= through) {
            drop(segments.firstEntry().getValue());
        }
    }

    /// One at a time, each durably: a later segment must never be gone while an earlier one is not.
    private void drop(Segment segment) throws IOException {
        segments.remove(segment.sequence());
        segment.close();
        spares.takeIn(segment);
        disk.syncDirectory(LogFormat.DIRECTORY);
    }

    /// The size of all segments. For any thread.
    public long bytes() {
        long bytes = 0;
        for (Segment segment : segments.values()) {
            bytes += segment.filled();
        }
        return bytes;
    }

    private QuorateException failed(String what, IOException cause) {
        failed = true;
        env.halt("cannot " + what + ": nobody knows what is on the disk now", cause);
        return new QuorateException(ErrorCode.IO_ERROR, "cannot " + what, cause);
    }

    /// Reads entries back on behalf of the groups' logs.
    private final class Reader implements GroupLog.Segments {
        @Override
        public ByteSlice read(long sequence, int offset, int length) throws IOException {
            Segment segment = segments.get(sequence);
            if (segment == null) {
                throw new IOException(LogFormat.path(sequence) + " is purged");
            }
            return segment.read(offset, length);
        }

        @Override
        public QuorateException unreadable(IOException cause) {
            return failed("read an entry back", cause);
        }

        @Override
        public QuorateException rotted(GroupId group, long index, long sequence, int offset) {
            QuorateException damage =
                    new QuorateException(
                            ErrorCode.DATA_CORRUPTED,
                            "entry %d of %s is damaged in log segment %s at offset %d"
                                    .formatted(index, group, LogFormat.path(sequence), offset));
            env.halt("an entry of the log is damaged", damage);
            return damage;
        }
    }
}
