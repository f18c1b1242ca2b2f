package io.quorate.raftstore.log;

import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Disk;
import io.quorate.common.env.Disk.DiskFile;
import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.log.LogFormat.SegmentHeader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the segments at start and tells a torn end from rot.
///
/// Records are numbered without gaps. At the first one that cannot be read, number *x*:
///
/// - if a later record of the segment carries a durable number of *x* or more, or a later segment
///   exists (it is only begun when everything before it is durable), then *x* was synced once and
///   rotted: reading goes on behind it, and the groups it concerned join anew ([Damage]);
/// - otherwise *x* was being written when the power went: nobody was promised anything of it or of
///   what follows, so the log ends before it.
///
/// What then looks like a record behind the end is crossed out, and the segment and its name are
/// synced before anything new is written, because what was read may so far exist only in the memory
/// of the machine.
final class LogRecovery {
    private static final Logger log = LoggerFactory.getLogger(LogRecovery.class);

    private final Env env;
    private final Disk disk;
    private final LogConfig config;
    private final GroupLog.Segments source;
    private final TreeMap<GroupId, GroupLog> groups = new TreeMap<>();
    private final List<Segment> segments = new ArrayList<>();
    private final Ledger ledger = new Ledger();
    private final Damage damage = new Damage();
    private SegmentContents previous = new SegmentContents(0);
    private SegmentContents current = new SegmentContents(0);
    private long nextLsn = 1;

    LogRecovery(Env env, Disk disk, LogConfig config, GroupLog.Segments source) {
        this.env = env;
        this.disk = disk;
        this.config = config;
        this.source = source;
    }

    /// What was found. `segments` is empty on a new store; the last of them is to be written on, unless
    /// it is closed. `contents` is of that one, `contentsBefore` of the one before it.
    record Recovered(
            List<Segment> segments,
            TreeMap<GroupId, GroupLog> groups,
            Ledger ledger,
            long nextLsn,
            SegmentContents contentsBefore,
            SegmentContents contents,
            Quarantine quarantine,
            boolean damageIsNews) {}

    /// A segment's file. Without a header it is as good as missing.
    private record Found(
            long sequence, DiskFile file, SegmentScanner scanner, @Nullable SegmentHeader header) {}

    Recovered run() throws IOException {
        List<Found> files = openFiles();
        for (int place = 0; place < files.size(); place++) {
            read(files, place);
        }
        for (GroupLog group : groups.values()) {
            // Entries that were moved follow the compaction they came after.
            ledger.compact(group);
            if (group.firstIndex() - 1 > ledger.compactedIndex(group.group())) {
                // Its first entries are gone, and nothing says that they were compacted.
                damage.concerns(group.group());
            }
        }
        boolean news = damage.isNews();
        for (Damage.Loss loss : damage.open()) {
            log.error(
                    "log damaged segment={} offset={} records={} to {}",
                    loss.sequence(),
                    loss.offset(),
                    loss.records().first(),
                    loss.records().last());
        }
        Quarantine quarantine = damage.end(ledger.groups());
        groups.replaceAll(
                (id, group) -> quarantine.contains(id) ? emptied(group, ledger, source) : group);
        return new Recovered(
                segments, groups, ledger, nextLsn, previous, current, quarantine, news);
    }

    /// Nothing that a group in quarantine had counts any more, but what it is known to have promised.
    static GroupLog emptied(GroupLog group, Ledger ledger, GroupLog.Segments source) {
        ledger.quarantine(group.group());
        GroupLog empty = new GroupLog(group.group(), source);
        empty.recovered(group.hardState());
        return empty;
    }

    private List<Found> openFiles() throws IOException {
        List<Found> files = new ArrayList<>();
        for (String name : disk.list(LogFormat.DIRECTORY)) {
            if (name.endsWith(LogFormat.SUFFIX)) {
                files.add(open(LogFormat.sequence(name)));
            }
        }
        return files;
    }

    private Found open(long sequence) throws IOException {
        DiskFile file = disk.open(LogFormat.path(sequence));
        SegmentScanner scanner = new SegmentScanner(file);
        SegmentHeader header = scanner.header();
        if (header == null) {
            header =
                    scanner.headerFromFirstRecord(config.clusterId(), env.node().value(), sequence);
        } else {
            checkIdentity(header, sequence);
        }
        return new Found(sequence, file, scanner, header);
    }

    private void checkIdentity(SegmentHeader header, long sequence) {
        String path = LogFormat.path(sequence);
        if (header.version() != LogFormat.VERSION) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "log segment %s has format version %d, this release reads version %d"
                                    .formatted(path, header.version(), LogFormat.VERSION))
                    .withHint("Start the release that wrote it, or a newer one.");
        }
        if (header.clusterId() != config.clusterId() || header.node() != env.node().value()) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "log segment %s belongs to node n%d of cluster %x, not to %s of %x"
                                    .formatted(
                                            path,
                                            header.node(),
                                            header.clusterId(),
                                            env.node(),
                                            config.clusterId()))
                    .withHint("Give every node its own data directory, and keep it for good.");
        }
        if (header.sequence() != sequence) {
            throw unreadable(sequence, 0, "its header says segment " + header.sequence());
        }
    }

    private void read(List<Found> files, int place) throws IOException {
        Found file = files.get(place);
        SegmentScanner scanner = file.scanner();
        boolean last = place == files.size() - 1;
        previous = current;
        current = new SegmentContents(file.sequence());
        SegmentHeader header = file.header();
        if (header == null) {
            header = new SegmentHeader(0, 0, 0, file.sequence(), nextLsn, 0, Integer.MAX_VALUE);
        } else {
            if (place == 0) {
                nextLsn = header.firstLsn();
            }
            readRecords(file, header, last);
        }
        if (!last) {
            checkMeeting(file, files.subList(place + 1, files.size()));
        } else if (scanner.size() < header.bytes()) {
            // Nobody knows how much was there.
            lost(file.sequence(), scanner.position(), nextLsn, nextLsn);
            nextLsn++;
            header = header.closed();
        }
        segments.add(new Segment(header, file.file(), scanner.position(), scanner.size()));
        if (last) {
            endAt(segments.getLast(), scanner, header.salt());
        }
    }

    /// Reads what can be read, up to a torn end if it is the last segment.
    private void readRecords(Found file, SegmentHeader header, boolean last) throws IOException {
        SegmentScanner scanner = file.scanner();
        while (true) {
            if (scanner.next(nextLsn, header.salt())) {
                take(scanner, file.sequence());
                nextLsn++;
                continue;
            }
            if (last && !scanner.provesDurable(nextLsn, header.salt())) {
                return;
            }
            int offset = scanner.position();
            long found = scanner.skip(nextLsn, header.salt());
            if (found == Long.MAX_VALUE) {
                return;
            }
            lost(file.sequence(), offset, nextLsn, found - 1);
            nextLsn = found;
        }
    }

    /// The next segment goes on where this one ends. What lies between was in either of them, or in
    /// files that are missing.
    private void checkMeeting(Found file, List<Found> following) {
        for (Found next : following) {
            SegmentHeader header = next.header();
            if (header != null) {
                if (header.firstLsn() > nextLsn) {
                    int end = file.scanner().position();
                    lost(file.sequence(), end, nextLsn, header.firstLsn() - 1);
                    nextLsn = header.firstLsn();
                }
                return;
            }
        }
    }

    private void lost(long sequence, long offset, long first, long last) {
        damage.lost(new Damage.Loss(sequence, offset, new LogBatch.Lost(first, last)));
    }

    private void take(SegmentScanner scanner, long sequence) {
        ItemReader items = new ItemReader(scanner.payload());
        int recordOffset = scanner.payloadOffset() - LogFormat.RECORD_HEADER_BYTES;
        try {
            while (items.hasNext()) {
                switch (items.next(sequence, recordOffset)) {
                    case LogBatch.IndexItem index ->
                            damage.compare(
                                    index,
                                    index.sequence() == previous.sequence() ? previous : current);
                    case LogBatch.RecentItem recent -> damage.explain(nextLsn, recent);
                    case LogBatch.QuarantineItem quarantine -> damage.noted(quarantine);
                    case LogBatch.GroupItem item -> {
                        current.add(item.group());
                        ledger.wrote(item, sequence);
                        takeIn(item);
                    }
                }
            }
        } catch (CorruptBytes e) {
            throw unreadable(sequence, recordOffset, "a whole record does not parse: " + e);
        }
    }

    private void takeIn(LogBatch.GroupItem item) {
        if (item instanceof LogBatch.TombstoneItem) {
            return;
        }
        GroupLog group = groups.computeIfAbsent(item.group(), id -> new GroupLog(id, source));
        switch (item) {
            case EntriesItem entries -> {
                if (!group.recovered(entries)) {
                    damage.concerns(group.group());
                }
            }
            case LogBatch.HardStateItem hardState -> group.recovered(hardState.state());
            case LogBatch.CompactItem compact -> group.compacted(compact.index(), compact.term());
            case LogBatch.SnapshotBeginItem begin -> {
                group.beganSnapshot(begin.index(), begin.term());
                damage.joined(group.group());
            }
            case LogBatch.SnapshotEndItem end -> group.endedSnapshot(end.index());
            case LogBatch.TombstoneItem _ -> {
                // Says nothing of the group's log.
            }
            case LogBatch.DestroyItem destroy -> groups.remove(destroy.group());
        }
    }

    /// Makes sure that nothing behind the last record will ever seem to follow it.
    private void endAt(Segment segment, SegmentScanner scanner, long salt) throws IOException {
        List<SegmentScanner.Found> torn = scanner.headersBehind(salt);
        if (!torn.isEmpty()) {
            log.info(
                    "log end was torn segment={} offset={} lsn={}",
                    segment.sequence(),
                    scanner.position(),
                    nextLsn);
            for (SegmentScanner.Found record : torn) {
                segment.crossOut(record.offset());
            }
        }
        segment.sync();
        disk.syncDirectory(LogFormat.DIRECTORY);
    }

    private static QuorateException unreadable(long sequence, long offset, String what) {
        return new QuorateException(
                        ErrorCode.DATA_CORRUPTED,
                        "log segment %s cannot be understood at offset %d: %s"
                                .formatted(LogFormat.path(sequence), offset, what))
                .withHint(
                        "Do not start this node with this directory again: a replica that forgets"
                                + " what it acknowledged can undo commits. Give the node an empty"
                                + " directory and a new id, and let it be filled by the others.");
    }
}
