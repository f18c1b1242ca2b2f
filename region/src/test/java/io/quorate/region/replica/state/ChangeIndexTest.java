package io.quorate.region.replica.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.BlockCompression;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.CompressedPage;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionEpoch;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RowLock;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.api.VersionPage;
import io.quorate.region.api.VersionQuery;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.Converted;
import io.quorate.region.layout.VersionEngine;
import io.quorate.region.mvcc.ChangedKeys;
import io.quorate.region.mvcc.ReadView;
import io.quorate.region.mvcc.VersionScan;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Exports through the lists of changed keys return exactly the versions that were written.
class ChangeIndexTest {
    private static final long LIST_BYTES_MAX = 64 << 20;

    @Test
    @Scaled
    void exportsEqualTheModelAcrossSplitsMergesFilesAndRestarts() {
        for (int seed : Seeds.of(30, 3_000)) {
            Store store = new Store(seed, seed % 10 == 9 ? 6_000 : 200);
            store.commit();
            for (int step = 0; step < (store.keys > 200 ? 25 : 120); step++) {
                try {
                    store.step();
                } catch (AssertionError | RuntimeException e) {
                    throw new AssertionError("seed " + seed + ", step " + step, e);
                }
            }
            assertThat(store.replicas.values())
                    .allMatch(replica -> replica.changes.isCompleteSince(Timestamp.ZERO));
        }
    }

    @Test
    void aListThatWasReadBeforeACommitHasItsLockedKeys() {
        Store store = new Store(1, 200);
        Replica replica = store.replicaOf(key(0));
        store.write(replica, IntStream.range(0, 100).boxed().toList(), store.next());
        Timestamp since = store.next();
        store.write(replica, List.of(20), store.next());
        Timestamp start = store.next();
        Timestamp commit = store.next();
        EngineBatch locks = new EngineBatch();
        List.of(20, 70).forEach(row -> locks.put(Family.LOCK, key(row), lockOf(start).encode()));
        store.engine.write(locks);
        VersionQuery query = new VersionQuery(KeyRange.ALL, since, store.next(), false, 100);
        ChangedKeys early = store.list(replica, query);

        EngineBatch unlocks = new EngineBatch();
        List.of(20, 70).forEach(row -> unlocks.delete(Family.LOCK, key(row)));
        store.engine.write(unlocks);
        store.write(replica, List.of(20, 70), commit);

        assertThat(store.export(replica, query, early)).isEqualTo(store.expected(query)).hasSize(3);
    }

    @Test
    void aSplitCopiesOnlyTheNewestRecordsOfALongListAndSaysSo() {
        Store store = new Store(1, 200);
        Replica parent = store.replicaOf(key(0));
        List<Timestamp> commits = new ArrayList<>();
        for (int i = 0; i < 32_000; i++) {
            commits.add(store.next());
            store.write(parent, List.of(100 + i % 100), commits.getLast());
        }
        store.split(key(100));

        Replica child = store.replicaOf(key(100));
        Timestamp floor =
                commits.stream().filter(child.changes::isCompleteSince).findFirst().orElseThrow();
        assertThat(commits.indexOf(floor)).isBetween(1, 7_000);
        for (Timestamp since : List.of(floor, new Timestamp(floor.value() - 1))) {
            store.check(
                    child,
                    new VersionQuery(
                            child.range, since, new Timestamp(floor.value() + 100), false, 999));
        }
    }

    private static LockRecord lockOf(Timestamp start) {
        return new LockRecord(
                LockKind.PUT,
                start,
                key(0),
                3_000,
                Timestamp.ZERO,
                new Timestamp(start.value() + 1),
                key(0),
                RowLock.NO_KEY_UPDATE,
                CommitProtocol.TWO_PHASE,
                List.of(),
                false,
                null);
    }

    private static ByteSlice key(int row) {
        return ByteSlice.utf8("k" + (100_000 + row));
    }

    /// @param commit zero for a base value
    private record Version(ByteSlice key, Timestamp commit, @Nullable ByteSlice value) {}

    private static final class Replica {
        final RegionId id;
        KeyRange range;
        ChangeIndex changes;

        /// All replicas begin at the same index, so that their records can have equal keys.
        long index = 1;

        Replica(RegionId id, KeyRange range, ChangeIndex changes) {
            this.id = id;
            this.range = range;
            this.changes = changes;
        }

        RegionDescriptor descriptor() {
            return new RegionDescriptor(id, new RegionEpoch(1, 1), range, List.of());
        }
    }

    /// The replicas of one engine, and a model of their versions.
    private static final class Store {
        final VersionEngine engine = Converted.inMemory();
        final NavigableMap<ByteSlice, Replica> replicas = new TreeMap<>();
        final NavigableMap<ByteSlice, NavigableMap<Timestamp, Optional<ByteSlice>>> model =
                new TreeMap<>();
        final Random random;
        final int keys;
        long time = 10;
        long lastId = 2;

        Store(int seed, int keys) {
            random = new Random(seed);
            this.keys = keys;
            RegionId id = new RegionId(lastId);
            replicas.put(
                    ByteSlice.EMPTY,
                    new Replica(id, KeyRange.ALL, new ChangeIndex(engine, id, Timestamp.ZERO)));
        }

        void step() {
            int row = random.nextInt(keys);
            Replica replica = replicaOf(key(row));
            switch (random.nextInt(12)) {
                case 0 -> split(key(row));
                case 1 -> merge(replica);
                case 2 -> replica.changes = new ChangeIndex(engine, replica.id, next());
                case 3 -> engine.beginGeneration(Timestamp.ZERO);
                case 4 -> load(replica, row);
                default -> commit();
            }
            Timestamp since = new Timestamp(random.nextLong(time));
            Timestamp until = new Timestamp(random.nextLong(since.value(), time + 9));
            ByteSlice from = random.nextBoolean() ? ByteSlice.EMPTY : key(random.nextInt(keys));
            for (Replica each : replicas.values()) {
                KeyRange range = each.range.intersect(new KeyRange(from, null));
                if (!range.isEmpty()) {
                    int pageBytes = 1 + random.nextInt(random.nextBoolean() ? keys / 4 : 20 * keys);
                    check(
                            each,
                            new VersionQuery(
                                    range, since, until, random.nextInt(4) == 0, pageBytes));
                }
            }
        }

        Timestamp next() {
            time += 4;
            return new Timestamp(time);
        }

        Replica replicaOf(ByteSlice key) {
            return replicas.floorEntry(key).getValue();
        }

        /// Writes rows of all regions at one timestamp, each region's in two batches.
        void commit() {
            Timestamp commit = next();
            int count = 1 + random.nextInt(random.nextInt(4) == 0 ? keys : 6);
            List<Integer> rows = random.ints(count, 0, keys).distinct().boxed().toList();
            for (List<Integer> part :
                    List.of(
                            rows.subList(0, rows.size() / 2),
                            rows.subList(rows.size() / 2, rows.size()))) {
                for (Replica replica : replicas.values()) {
                    write(
                            replica,
                            part.stream().filter(row -> replica.range.contains(key(row))).toList(),
                            commit);
                }
            }
        }

        void write(Replica replica, List<Integer> rows, Timestamp commit) {
            EngineBatch batch = new EngineBatch();
            for (int row : rows) {
                put(batch, key(row), commit, random.nextInt(5) == 0);
                if (random.nextInt(4) == 0) {
                    Timestamp start = new Timestamp(commit.value() + 2);
                    batch.put(
                            Family.WRITE,
                            VersionKey.encode(key(row), start),
                            WriteRecord.rollback(start, true).encode());
                }
            }
            replica.changes.addKeysOf(batch, ++replica.index);
            engine.write(batch);
        }

        /// Gives rows to some keys without one, and lists them as a file does.
        private void load(Replica replica, int first) {
            Timestamp commit = next();
            KeyRange span = replica.range.intersect(new KeyRange(key(first), key(first + 30)));
            replica.changes.addFile(span, commit, ++replica.index);
            EngineBatch batch = new EngineBatch();
            for (int row = first; span.contains(key(row)); row++) {
                var versions = model.get(key(row));
                if (versions == null || versions.lastEntry().getValue().isEmpty()) {
                    put(batch, key(row), commit, false);
                }
            }
            engine.write(batch);
        }

        private void put(EngineBatch batch, ByteSlice key, Timestamp commit, boolean isDeletion) {
            Timestamp start = new Timestamp(commit.value() - 1);
            boolean isLong = !isDeletion && keys <= 200 && time < 9_000 && random.nextInt(40) == 0;
            ByteSlice value =
                    isDeletion
                            ? null
                            : ByteSlice.utf8(random.nextInt() + "v".repeat(isLong ? 10_000 : 0));
            if (isLong) {
                batch.put(Family.DEFAULT, VersionKey.encode(key, start), value);
            }
            WriteRecord.Kind kind = isDeletion ? WriteRecord.Kind.DELETE : WriteRecord.Kind.PUT;
            batch.put(
                    Family.WRITE,
                    VersionKey.encode(key, commit),
                    new WriteRecord(kind, start, false, isLong ? null : value).encode());
            model.computeIfAbsent(key, _ -> new TreeMap<>())
                    .put(commit, Optional.ofNullable(value));
        }

        void split(ByteSlice at) {
            Replica parent = replicaOf(at);
            if (parent.range.start().equals(at)) {
                return;
            }
            RegionId id = new RegionId(++lastId);
            Replica child = new Replica(id, new KeyRange(at, parent.range.end()), parent.changes);
            EngineBatch batch = new EngineBatch();
            parent.changes.handOver(batch, List.of(child.descriptor()));
            engine.write(batch);
            child.changes = new ChangeIndex(engine, id, new Timestamp(time));
            parent.range = new KeyRange(parent.range.start(), at);
            replicas.put(at, child);
        }

        private void merge(Replica target) {
            ByteSlice end = target.range.end();
            if (end != null) {
                Replica source = replicas.remove(end);
                EngineBatch batch = new EngineBatch();
                target.changes.takeOver(
                        batch, source.descriptor(), new Timestamp(time), ++target.index);
                ChangeIndex.delete(engine, source.id);
                engine.write(batch);
                target.range = new KeyRange(target.range.start(), source.range.end());
            }
        }

        void check(Replica replica, VersionQuery query) {
            ChangedKeys changed = random.nextBoolean() ? list(replica, query) : null;
            assertThat(export(replica, query, changed)).isEqualTo(expected(query));
        }

        ChangedKeys list(Replica replica, VersionQuery query) {
            try (EngineSnapshot now = engine.snapshot()) {
                return replica.changes.read(
                        now, replica.range, query.since(), query.until(), LIST_BYTES_MAX);
            }
        }

        /// @param changed for a backup's requests, or null for single pages
        List<Version> export(Replica replica, VersionQuery query, @Nullable ChangedKeys changed) {
            List<Version> found = new ArrayList<>();
            ReadView view = new ReadView(query.until(), List.of());
            ChangedKeys listed = changed == null ? list(replica, query) : changed;
            for (VersionQuery rest = query; rest != null; ) {
                try (EngineSnapshot now = engine.snapshot()) {
                    if (changed == null) {
                        VersionQuery.Result result =
                                VersionScan.scan(now, rest, rest.range(), view, () -> listed)
                                        .result();
                        addAll(result.page(), found);
                        rest = result.rest();
                        continue;
                    }
                    RegionReply.Pages reply =
                            VersionScan.scanPages(
                                    now,
                                    rest,
                                    rest.range(),
                                    view,
                                    listed,
                                    3 * query.bytesMax(),
                                    () -> true);
                    assertThat(reply.error()).isNull();
                    for (CompressedPage page : reply.pages().pages()) {
                        addAll(
                                new VersionPage(
                                        BlockCompression.decompress(
                                                page.bytes(), page.pageBytes())),
                                found);
                    }
                    rest = reply.pages().rest().stream().findFirst().orElse(null);
                }
            }
            return found;
        }

        private static void addAll(VersionPage page, List<Version> found) {
            for (VersionPage.Cursor each = page.cursor(); each.next(); ) {
                found.add(new Version(each.key(), each.commit(), each.value()));
            }
        }

        List<Version> expected(VersionQuery query) {
            List<Version> all = new ArrayList<>();
            model.forEach((key, versions) -> {
                if (!query.range().contains(key)) {
                    return;
                }
                versions.subMap(query.since(), false, query.until(), true)
                        .reversed()
                        .forEach((commit, value) ->
                                all.add(new Version(key, commit, value.orElse(null))));
                Map.Entry<Timestamp, Optional<ByteSlice>> base = versions.floorEntry(query.since());
                if (query.withBase() && base != null) {
                    base.getValue()
                            .ifPresent(value -> all.add(new Version(key, Timestamp.ZERO, value)));
                }
            });
            return all;
        }
    }
}
