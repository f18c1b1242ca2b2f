package io.quorate.region.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Clock;
import io.quorate.common.env.MachineClock;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.CommittedEntry;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionEpoch;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.api.VersionQuery;
import io.quorate.region.cache.ColumnCache;
import io.quorate.region.cache.RowCache;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.Converted;
import io.quorate.region.layout.VersionEngine;
import io.quorate.region.merge.MergeStep;
import io.quorate.region.mvcc.ChangedKeys;
import io.quorate.region.mvcc.ReadView;
import io.quorate.region.mvcc.RecordTimes;
import io.quorate.region.mvcc.VersionScan;
import io.quorate.region.replica.concurrency.InstallBarrier;
import io.quorate.region.replica.state.MergedReplicas;
import io.quorate.region.replica.state.RegionRecords;
import io.quorate.region.replica.state.StoreData;
import io.quorate.region.replica.state.StoreRanges;
import io.quorate.tso.api.Timestamp;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A split or merge keeps the changed keys of the writes that are applied in the same call.
class ReshapedChangesTest {
    private static final RegionId LEFT = new RegionId(2);
    private static final RegionId RIGHT = new RegionId(3);
    private static final Timestamp COMMIT = new Timestamp(10);

    private final VersionEngine engine = Converted.inMemory();
    private final Clock clock = new MachineClock();
    private final StoreRanges ranges = new StoreRanges(clock, engine::flush, _ -> false);
    private final StoreData data =
            new StoreData(
                    engine,
                    ranges,
                    new MergedReplicas(engine, ranges, _ -> {}),
                    new ColumnCache(clock, 0, 1),
                    new RowCache(0),
                    new InstallBarrier(),
                    new RecordTimes.Table());

    @Test
    void aNewRegionListsTheWriteThatPrecedesItsSplit() {
        RegionMachine left = firstRegion();

        apply(left, write(left, "x"), split(left));

        assertThat(exported(open(RIGHT))).containsExactly("x");
    }

    @Test
    void aMergedRegionListsWhatOneTransactionWroteToBothHalves() {
        RegionMachine left = firstRegion();
        apply(left, split(left));
        RegionMachine right = open(RIGHT);
        RegionDescriptor source = right.descriptor();
        MergeStep freeze = new MergeStep.Freeze(LEFT, left.descriptor().epoch().version());
        apply(left, step(left, new MergeStep.Begin(source)));
        apply(right, write(right, "x"), step(right, freeze));

        apply(left, write(left, "a"), step(left, new MergeStep.Commit(source, COMMIT)));

        assertThat(exported(left)).containsExactly("a", "x");
    }

    private RegionMachine firstRegion() {
        RegionDescriptor region =
                new RegionDescriptor(
                        LEFT, new RegionEpoch(1, 1), KeyRange.ALL, List.of(new NodeId(1)));
        EngineBatch records = new EngineBatch();
        RegionRecords.putNewRegion(records, region);
        engine.write(records);
        ranges.own(List.of(region));
        return open(LEFT);
    }

    private RegionMachine open(RegionId id) {
        Class<RegionMachine.Listener> type = RegionMachine.Listener.class;
        Object deaf =
                Proxy.newProxyInstance(
                        type.getClassLoader(), new Class<?>[] {type}, (_, _, _) -> null);
        return new RegionMachine(data, RegionRecords.descriptor(engine, id), type.cast(deaf));
    }

    /// Returns the keys that a backup finds by the region's list, which must be complete.
    private List<String> exported(RegionMachine machine) {
        KeyRange range = machine.descriptor().range();
        VersionQuery query = new VersionQuery(range, Timestamp.ZERO, COMMIT, false, 1);
        ReadView view = new ReadView(COMMIT, List.of());
        assertThat(machine.changes().isCompleteSince(query.since())).isTrue();
        try (EngineSnapshot now = engine.snapshot()) {
            ChangedKeys listed =
                    machine.changes().read(now, range, query.since(), COMMIT, Long.MAX_VALUE);
            return VersionScan.scanPages(now, query, range, view, listed, 1 << 20, () -> true)
                    .pages()
                    .pages()
                    .stream()
                    .map(page -> page.firstKey().toUtf8())
                    .toList();
        }
    }

    private static void apply(RegionMachine machine, RegionEntry... contents) {
        List<CommittedEntry> entries = new ArrayList<>();
        for (RegionEntry content : contents) {
            long index = machine.appliedIndex() + 1 + entries.size();
            entries.add(new CommittedEntry(index, machine.appliedTerm(), content.encode()));
        }
        assertThat(machine.apply(entries)).noneMatch(ApplyResult.StaleEpoch.class::isInstance);
    }

    private static RegionEntry write(RegionMachine machine, String key) {
        WriteRecord put =
                new WriteRecord(WriteRecord.Kind.PUT, new Timestamp(9), false, ByteSlice.EMPTY);
        EngineBatch batch = new EngineBatch();
        batch.put(Family.WRITE, VersionKey.encode(ByteSlice.utf8(key), COMMIT), put.encode());
        return new RegionEntry.Write(machine.descriptor().epoch(), null, batch, List.of());
    }

    private static RegionEntry split(RegionMachine machine) {
        return new RegionEntry.Split(
                machine.descriptor().epoch(), List.of(ByteSlice.utf8("m")), List.of(RIGHT), false);
    }

    private static RegionEntry step(RegionMachine machine, MergeStep step) {
        return new RegionEntry.Merge(machine.descriptor().epoch(), step);
    }
}
