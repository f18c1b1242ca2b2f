package io.quorate.region.internal.recovery;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.NodeId;
import io.quorate.region.RegionStore;
import io.quorate.region.api.BulkLoad;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionEpoch;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.FamilyRanges;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.ShortValue;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.internal.recovery.KeyChange.Fate;
import io.quorate.region.mvcc.Retention;
import io.quorate.region.replica.RegionReplay;
import io.quorate.region.replica.RegionReplay.Replayed;
import io.quorate.region.replica.state.RegionRecords;
import io.quorate.tso.api.Timestamp;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Chooses the data of a recovered cluster, and copies it. The same stores always give the same result.
///
/// Replicas lag by different amounts, so a transaction may be in one and missing from another without a trace. Only up to
/// the lowest closed timestamp is each known to be whole. Later versions are discarded: that timestamp is the *cut*.
public final class RegionRecovery {
    private static final int BATCH_WRITES_MAX = 4_096;

    /// An interrupted copy loses about so much work at most, and the current region.
    private static final long FLUSH_BYTES = 64 << 20;

    private final List<Piece> pieces;

    /// With a cut: the pieces after the entries that are not known to be committed, where there are any. They are only listed.
    private final List<Piece> tails;

    private final Mode mode;
    private final Timestamp complete;
    private final Timestamp cut;
    private final Outcomes outcomes = new Outcomes();

    /// The newest timestamp of a write record in each piece.
    private final Timestamp[] newestRecords;

    private Timestamp newest = Timestamp.ZERO;
    private long bytes;

    /// How the state is chosen. Only the first two keep every transaction whole.
    public enum Mode {
        /// As of [RegionRecovery#complete].
        CUT,
        /// One log orders all changes, so all of it is kept.
        ONE_REGION,
        /// Everything is kept, as the operator asked.
        LATEST_BY_REQUEST,
        /// Everything is kept: a replica has no closed timestamp.
        LATEST_WITHOUT_CUT,
        /// Everything is kept: garbage collection has passed the cut in a replica.
        LATEST_PAST_CUT
    }

    /// Reads all data of the stores once.
    public RegionRecovery(List<SurvivingStore> stores, boolean keepsLatest) {
        List<Piece> committed = Piece.choose(stores);
        complete =
                committed.stream()
                        .filter(piece -> piece.source() != null)
                        .map(Piece::complete)
                        .min(Comparator.naturalOrder())
                        .orElse(Timestamp.ZERO);
        mode = modeFor(committed, complete, keepsLatest);
        cut = mode == Mode.CUT ? complete : Timestamp.MAX;
        stores.forEach(SurvivingStore::applyTails);
        List<Piece> latest = Piece.choose(stores);
        pieces = mode == Mode.CUT ? committed : latest;
        Set<Replayed> kept = sources(pieces).map(Piece.Source::replica).collect(Collectors.toSet());
        tails =
                latest.stream()
                        .filter(piece ->
                                piece.source() != null && !kept.contains(piece.source().replica()))
                        .toList();
        newestRecords = new Timestamp[pieces.size()];
        survey();
    }

    public Mode mode() {
        return mode;
    }

    /// The surviving ranges have every transaction that committed up to this timestamp; zero if that is unknown.
    public Timestamp complete() {
        return complete;
    }

    /// Just after the surviving data, discarded versions and locks included. The recovery commits its own changes at it.
    public Timestamp newest() {
        return newest;
    }

    /// Of the keys and values, before compression.
    public long bytes() {
        return bytes;
    }

    public int regionCount() {
        return pieces.size();
    }

    /// How many regions each node gives.
    public SortedMap<NodeId, Integer> regionsByNode() {
        SortedMap<NodeId, Integer> counts = new TreeMap<>();
        sources(pieces).forEach(source -> counts.merge(source.store().node(), 1, Integer::sum));
        return counts;
    }

    public long highestRegionId() {
        return sources(pieces)
                .mapToLong(source -> source.replica().region().id().value())
                .max()
                .orElse(0);
    }

    /// The ranges of which no replica survives. They become empty regions.
    public List<KeyRange> gaps() {
        return pieces.stream().filter(piece -> piece.source() == null).map(Piece::range).toList();
    }

    /// Differs between two recoveries that would copy different data.
    public long fingerprint() {
        ByteWriter out = new ByteWriter();
        out.putLong(cut.value());
        for (Piece piece : pieces) {
            out.putBytes(piece.range().start());
            Piece.Source source = piece.source();
            if (source != null) {
                out.putLong(source.replica().region().id().value());
                out.putLong(source.replica().term());
                out.putLong(source.replica().index());
            }
        }
        CRC32C checksum = new CRC32C();
        checksum.update(out.toByteArray());
        return checksum.getValue();
    }

    /// The values that the recovered cluster will have in a range that is small enough for memory.
    public SortedMap<ByteSlice, ByteSlice> read(KeyRange range) {
        SortedMap<ByteSlice, ByteSlice> values = new TreeMap<>();
        Map<ByteSlice, Timestamp> seen = new HashMap<>();
        for (Piece piece : pieces) {
            BiConsumer<ByteSlice, WriteRecord> take =
                    (versionKey, record) -> {
                        ByteSlice key = VersionKey.userKey(versionKey);
                        Timestamp at = VersionKey.timestamp(versionKey);
                        if (!record.changesValue()
                                || at.isAfter(cut)
                                || !at.isAfter(seen.getOrDefault(key, Timestamp.ZERO))) {
                            return;
                        }
                        seen.put(key, at);
                        if (record.kind() == WriteRecord.Kind.PUT) {
                            values.put(
                                    key, piece.valueOf(key, record.start(), record.shortValue()));
                        } else {
                            values.remove(key);
                        }
                    };
            piece.forEach(
                    Family.WRITE,
                    range,
                    (key, value) -> take.accept(key, WriteRecord.decode(value)));
            piece.forEachLock(
                    range,
                    (key, lock) -> {
                        Timestamp commit = outcomes.commitOf(lock);
                        if (commit != null) {
                            take.accept(
                                    VersionKey.encode(key, commit), WriteRecord.committing(lock));
                        }
                    });
        }
        return values;
    }

    /// Tells of each change that does not simply stay as it is, region by region.
    public void forEachChange(Consumer<KeyChange> listener) {
        Timestamp certain = mode == Mode.ONE_REGION ? Timestamp.MAX : complete;
        Fate late = mode == Mode.CUT ? Fate.DISCARDED : Fate.UNCONFIRMED;
        for (int place = 0; place < pieces.size(); place++) {
            // Without a closed timestamp every version is unconfirmed, and a list says nothing.
            if (!certain.equals(Timestamp.ZERO)) {
                forEachRecordAfter(
                        place,
                        certain,
                        (versionKey, record) -> {
                            if (record.changesValue()) {
                                listener.accept(
                                        new KeyChange(
                                                VersionKey.userKey(versionKey),
                                                record.kind() == WriteRecord.Kind.DELETE,
                                                record.start(),
                                                VersionKey.timestamp(versionKey),
                                                late));
                            }
                        });
            }
            pieces.get(place)
                    .forEachLock(
                            KeyRange.ALL,
                            (key, lock) -> {
                                Timestamp commit = outcomes.commitOf(lock);
                                Fate fate =
                                        commit == null
                                                ? Fate.ROLLED_BACK
                                                : commit.isAfter(certain) ? late : Fate.COMPLETED;
                                if (lock.kind() != LockKind.LOCK) {
                                    listener.accept(
                                            new KeyChange(
                                                    key,
                                                    lock.kind() == LockKind.DELETE,
                                                    lock.start(),
                                                    commit,
                                                    fate));
                                }
                            });
        }
        TreeMap<ByteSlice, Piece> byStart = new TreeMap<>();
        pieces.forEach(piece -> byStart.put(piece.range().start(), piece));
        for (Piece tail : tails) {
            forEachLateChange(
                    tail,
                    change -> {
                        Piece kept =
                                Check.present(
                                                byStart.floorEntry(change.key()),
                                                "all keys are covered")
                                        .getValue();
                        if (!kept.hasChange(change.key(), change.start(), change.commit())) {
                            listener.accept(change);
                        }
                    });
        }
    }

    /// A follower learns of a commit after its client, so the last acknowledged ones are usually in the tails.
    private void forEachLateChange(Piece tail, Consumer<KeyChange> listener) {
        tail.forEach(
                Family.WRITE,
                KeyRange.ALL,
                (key, value) -> {
                    Timestamp at = VersionKey.timestamp(key);
                    if (at.isAfter(cut)) {
                        WriteRecord record = WriteRecord.decode(value);
                        if (record.changesValue()) {
                            listener.accept(
                                    new KeyChange(
                                            VersionKey.userKey(key),
                                            record.kind() == WriteRecord.Kind.DELETE,
                                            record.start(),
                                            at,
                                            Fate.DISCARDED));
                        }
                    }
                });
        tail.forEachLock(
                KeyRange.ALL,
                (key, lock) -> {
                    if (lock.kind() != LockKind.LOCK) {
                        listener.accept(
                                new KeyChange(
                                        key,
                                        lock.kind() == LockKind.DELETE,
                                        lock.start(),
                                        null,
                                        Fate.ROLLED_BACK));
                    }
                });
    }

    /// Fills the engine of the new cluster's only node, durably. Regions that an interrupted call has finished are
    /// skipped, and writing the rest again changes nothing.
    ///
    /// @param firstId the regions get this id and the following ones, [#regionCount] at most
    /// @param changes committed after all other versions; an empty value deletes its key
    /// @param progress told how many regions are done
    public void copyInto(
            StorageEngine target,
            NodeId node,
            long firstId,
            SortedMap<ByteSlice, Optional<ByteSlice>> changes,
            IntConsumer progress) {
        Retention retention = retention(pieces);
        long unflushedBytes = 0;
        for (int place = 0; place < pieces.size(); place++) {
            Piece piece = pieces.get(place);
            RegionId id = place == 0 ? RegionStore.FIRST_REGION : new RegionId(firstId + place);
            if (!RegionRecords.exists(target, id)) {
                RegionCopy copy = new RegionCopy(target, place);
                copy.run();
                Piece.Source source = piece.source();
                EngineBatch records = new EngineBatch();
                changes.forEach((key, value) -> {
                    if (piece.range().contains(key)) {
                        putLastVersion(records, key, value.orElse(null));
                    }
                });
                RegionReplay.putRecovered(
                        records,
                        new RegionDescriptor(
                                id, new RegionEpoch(1, 1), piece.range(), List.of(node)),
                        retention,
                        source != null
                                && source.replica().isManual()
                                && source.replica()
                                        .region()
                                        .range()
                                        .start()
                                        .equals(piece.range().start()),
                        copy.records,
                        newest);
                target.write(records);
                unflushedBytes += copy.copiedBytes;
            }
            if (unflushedBytes >= FLUSH_BYTES || place == pieces.size() - 1) {
                target.flush();
                unflushedBytes = 0;
            }
            progress.accept(place + 1);
        }
    }

    private void putLastVersion(EngineBatch batch, ByteSlice key, @Nullable ByteSlice value) {
        Timestamp start = new Timestamp(newest.value() - 2);
        ByteSlice inline = value != null && ShortValue.fits(value) ? value : null;
        if (value != null && inline == null) {
            batch.put(Family.DEFAULT, VersionKey.encode(key, start), value);
        }
        WriteRecord.Kind kind = value == null ? WriteRecord.Kind.DELETE : WriteRecord.Kind.PUT;
        batch.put(
                Family.WRITE,
                VersionKey.encode(key, newest),
                new WriteRecord(kind, start, false, inline).encode());
    }

    private static Mode modeFor(List<Piece> pieces, Timestamp complete, boolean keepsLatest) {
        if (pieces.size() == 1) {
            return Mode.ONE_REGION;
        }
        if (complete.equals(Timestamp.ZERO)) {
            return Mode.LATEST_WITHOUT_CUT;
        }
        if (complete.isBefore(retention(pieces).collected())) {
            return Mode.LATEST_PAST_CUT;
        }
        return keepsLatest ? Mode.LATEST_BY_REQUEST : Mode.CUT;
    }

    /// Safe points are chosen for the whole key space, so the highest hold for all regions.
    private static Retention retention(List<Piece> pieces) {
        return sources(pieces)
                .map(source -> source.replica().retention())
                .reduce(
                        Retention.ALL,
                        (one, other) ->
                                one.raised(other.safePoint(), false)
                                        .raised(other.collected(), true));
    }

    private static Stream<Piece.Source> sources(List<Piece> pieces) {
        return pieces.stream().flatMap(piece -> Stream.ofNullable(piece.source()));
    }

    private void survey() {
        for (Piece piece : pieces) {
            newest = Timestamp.max(newest, piece.complete());
            piece.forEachLock(
                    KeyRange.ALL,
                    (key, lock) -> {
                        outcomes.add(key, lock);
                        newest = Timestamp.max(newest, lock.minCommit());
                    });
        }
        Arrays.fill(newestRecords, Timestamp.ZERO);
        for (int place = 0; place < pieces.size(); place++) {
            survey(place);
        }
        outcomes.decide();
        newest = Timestamp.of(newest.millis() + 1, 2);
    }

    private void survey(int place) {
        Piece piece = pieces.get(place);
        piece.forEach(
                Family.WRITE,
                KeyRange.ALL,
                (key, value) -> {
                    Timestamp at = VersionKey.timestamp(key);
                    outcomes.add(at, WriteRecord.decode(value));
                    newestRecords[place] = Timestamp.max(newestRecords[place], at);
                    bytes += (long) key.length() + value.length();
                });
        newest = Timestamp.max(newest, newestRecords[place]);
        Piece.Source source = piece.source();
        if (source != null) {
            KeyRange values = FamilyRanges.of(Family.DEFAULT, piece.range());
            bytes +=
                    source.store()
                            .engine()
                            .estimateBytes(Family.DEFAULT, values.start(), values.end());
        }
    }

    private void forEachRecordAfter(
            int place, Timestamp after, BiConsumer<ByteSlice, WriteRecord> visitor) {
        if (newestRecords[place].isAfter(after)) {
            pieces.get(place)
                    .forEach(
                            Family.WRITE,
                            KeyRange.ALL,
                            (key, value) -> {
                                if (VersionKey.timestamp(key).isAfter(after)) {
                                    visitor.accept(key, WriteRecord.decode(value));
                                }
                            });
        }
    }

    /// Copies the versions of one piece as they are, then removes those after the cut and resolves the locks.
    private final class RegionCopy {
        private final StorageEngine target;
        private final int place;
        private EngineBatch batch = new EngineBatch();
        private long records;
        private long copiedBytes;

        RegionCopy(StorageEngine target, int place) {
            this.target = target;
            this.place = place;
        }

        void run() {
            Piece piece = pieces.get(place);
            try (BulkLoad load = target.bulkLoad()) {
                for (Family family : List.of(Family.DEFAULT, Family.WRITE)) {
                    piece.forEach(
                            family,
                            KeyRange.ALL,
                            (key, value) -> {
                                load.put(family, key, value);
                                records += family == Family.WRITE ? 1 : 0;
                                copiedBytes += (long) key.length() + value.length();
                            });
                }
                load.finish();
            }
            forEachRecordAfter(
                    place,
                    cut,
                    (versionKey, record) -> {
                        batch.delete(Family.WRITE, versionKey);
                        dropValue(VersionKey.userKey(versionKey), record);
                        writeIfFull();
                    });
            piece.forEachLock(KeyRange.ALL, this::resolve);
            target.write(batch);
        }

        private void resolve(ByteSlice key, LockRecord lock) {
            Timestamp commit = outcomes.commitOf(lock);
            WriteRecord record = WriteRecord.committing(lock);
            if (commit == null || commit.isAfter(cut)) {
                dropValue(key, record);
                writeIfFull();
                return;
            }
            ByteSlice at = VersionKey.encode(key, commit);
            ByteSlice stored = target.get(Family.WRITE, at);
            WriteRecord there = stored == null ? null : WriteRecord.decode(stored);
            if (there == null || !there.isOf(lock.start())) {
                // At once: the next lock of the key may share this record.
                EngineBatch version = new EngineBatch();
                version.put(
                        Family.WRITE,
                        at,
                        (there == null ? record : record.sharedWith(there)).encode());
                target.write(version);
            }
        }

        private void dropValue(ByteSlice key, WriteRecord record) {
            if (record.kind() == WriteRecord.Kind.PUT && record.shortValue() == null) {
                batch.delete(Family.DEFAULT, VersionKey.encode(key, record.start()));
            }
        }

        private void writeIfFull() {
            if (batch.writes().size() >= BATCH_WRITES_MAX) {
                target.write(batch);
                batch = new EngineBatch();
            }
        }
    }
}
