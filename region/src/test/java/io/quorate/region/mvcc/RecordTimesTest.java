package io.quorate.region.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowLock;
import io.quorate.region.cache.ColumnCache;
import io.quorate.region.cache.ReplicaCache;
import io.quorate.region.cache.RowCache;
import io.quorate.region.command.PrewriteCommand;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.testing.MemoryEngine;
import io.quorate.region.testing.MemoryStorage;
import io.quorate.tso.api.Timestamp;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecordTimesTest {
    private static final ByteSlice KEY = ByteSlice.utf8("index entry");
    private static final Timestamp START = new Timestamp(100);

    private final RecordTimes times = new RecordTimes(new RecordTimes.Table());

    @Test
    void aCommitSearchesOnlyTheRecordsOfKeysWrittenSinceItsStart() {
        times.addAll(new Timestamp(50));
        times.add(VersionKey.encode(KEY, new Timestamp(99)), null);
        times.add(VersionKey.encode(ByteSlice.utf8("another"), new Timestamp(101)), null);
        assertThat(engineCallsOfACommit()).containsExactly("get");

        times.add(VersionKey.encode(KEY, START), null);
        assertThat(engineCallsOfACommit()).containsExactly("get", "get", "impatientCursor");
    }

    @Test
    void theStartBoundCoversSharersAndUnreportedRecords() {
        ByteSlice prefix = VersionKey.prefix(KEY);
        ByteSlice at = VersionKey.encode(KEY, new Timestamp(201));
        WriteRecord put = new WriteRecord(WriteRecord.Kind.PUT, START, false, KEY);
        times.add(at, put.encode());
        assertThat(times.startBound(prefix)).isEqualTo(START);

        WriteRecord sharer =
                WriteRecord.committing(LockKind.LOCK, new Timestamp(150), null, RowLock.KEY_SHARE);
        times.add(at, put.sharedWith(sharer).encode());
        assertThat(times.startBound(prefix).value()).isGreaterThanOrEqualTo(150);

        times.addAll(new Timestamp(300));
        assertThat(times.startBound(prefix).value()).isEqualTo(300);
    }

    @Test
    void theBoundsOfTheReplicaCoverReportedAndUnreportedRecords() {
        WriteRecord put = new WriteRecord(WriteRecord.Kind.PUT, START, false, KEY);
        times.add(VersionKey.encode(KEY, new Timestamp(201)), put.encode());
        assertThat(times.areAllBefore(new Timestamp(201))).isFalse();
        assertThat(times.areAllBefore(new Timestamp(202))).isTrue();
        assertThat(times.haveAllStartedBefore(START)).isFalse();
        assertThat(times.haveAllStartedBefore(new Timestamp(102))).isTrue();

        times.addAll(new Timestamp(300));
        assertThat(times.areAllBefore(new Timestamp(300))).isFalse();
        assertThat(times.haveAllStartedBefore(new Timestamp(300))).isFalse();
    }

    private List<String> engineCallsOfACommit() {
        Mutation put = new Mutation(LockKind.PUT, KEY, ByteSlice.EMPTY, false, false, START);
        PrewriteCommand command =
                new PrewriteCommand(
                        new RegionRequest.Prewrite(
                                null,
                                List.of(put),
                                KEY,
                                START,
                                Timestamp.ZERO,
                                3_000,
                                true,
                                Timestamp.MAX,
                                CommitProtocol.TWO_PHASE,
                                List.of(),
                                0),
                        new BitSet(),
                        START,
                        false);
        ReplicaCache cache = new ReplicaCache(new ColumnCache(new Ticks(), 0, 0), new RowCache(0));
        List<String> calls = new ArrayList<>();
        try (EngineSnapshot snapshot = new MemoryEngine(new MemoryStorage()).snapshot();
                MvccReader reader =
                        new MvccReader(
                                recording(snapshot, calls),
                                KeyRange.ALL,
                                Retention.ALL,
                                new HeldLocks(() -> 0, false))) {
            calls.clear();
            reader.expect(command.keys(), cache.rows().reader(), times);
            assertThat(command.evaluate(reader).reply().error()).isNull();
        }
        return calls;
    }

    private static EngineSnapshot recording(EngineSnapshot snapshot, List<String> calls) {
        return (EngineSnapshot)
                Proxy.newProxyInstance(
                        EngineSnapshot.class.getClassLoader(),
                        new Class<?>[] {EngineSnapshot.class},
                        (_, method, arguments) -> {
                            if (!method.getName().equals("readsSlowly")) {
                                calls.add(method.getName());
                            }
                            return method.invoke(snapshot, arguments);
                        });
    }
}
