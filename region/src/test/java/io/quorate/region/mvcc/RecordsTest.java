package io.quorate.region.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.RowLock;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.WriteRecord;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RecordsTest {
    @Test
    void locksAreReadBack() {
        for (LockKind kind : LockKind.values()) {
            LockRecord lock =
                    new LockRecord(
                            kind,
                            new Timestamp(10),
                            ByteSlice.utf8("primary"),
                            3_000,
                            new Timestamp(12),
                            new Timestamp(13),
                            kind == LockKind.PUT ? ByteSlice.utf8("v") : null,
                            RowLock.of(kind),
                            CommitProtocol.TWO_PHASE,
                            List.of());
            assertThat(LockRecord.decodeAll(lock.encode())).containsExactly(lock);
        }
    }

    @Test
    void theLockOfANewKeyStaysOneWhenItIsPushed() {
        LockRecord lock =
                new LockRecord(
                        LockKind.PUT,
                        new Timestamp(10),
                        ByteSlice.utf8("primary"),
                        3_000,
                        new Timestamp(12),
                        new Timestamp(13),
                        ByteSlice.utf8("v"),
                        RowLock.NO_KEY_UPDATE,
                        CommitProtocol.TWO_PHASE,
                        List.of(),
                        true,
                        null);
        LockRecord pushed = lock.withMinCommit(new Timestamp(15));

        assertThat(pushed.isNewKey()).isTrue();
        assertThat(LockRecord.decodeAll(pushed.encode())).containsExactly(pushed);
    }

    @Test
    void writesAreReadBack() {
        for (WriteRecord.Kind kind : WriteRecord.Kind.values()) {
            WriteRecord write =
                    new WriteRecord(
                            kind,
                            new Timestamp(10),
                            kind == WriteRecord.Kind.ROLLBACK,
                            kind == WriteRecord.Kind.PUT ? ByteSlice.EMPTY : null);
            assertThat(WriteRecord.decode(write.encode())).isEqualTo(write);
        }
    }

    @Test
    void recordsOfANewerVersionAreRefused() {
        byte[] lock =
                new LockRecord(
                                LockKind.LOCK,
                                new Timestamp(10),
                                ByteSlice.EMPTY,
                                1,
                                Timestamp.ZERO,
                                new Timestamp(11),
                                null,
                                RowLock.of(LockKind.LOCK),
                                CommitProtocol.TWO_PHASE,
                                List.of())
                        .encode()
                        .toByteArray();
        lock[0] = 99;
        assertThatThrownBy(() -> LockRecord.decodeAll(ByteSlice.wrap(lock)))
                .isInstanceOf(CorruptBytes.class)
                .hasMessageContaining("version 99");
    }

    @Test
    void aLockOfVersionOneIsRead() {
        ByteSlice stored =
                ByteSlice.wrap(
                        HexFormat.of()
                                .parseHex(
                                        "0101"
                                                + "000000000000000a"
                                                + "0170"
                                                + "64"
                                                + "000000000000000c"
                                                + "000000000000000d"
                                                + "00"));
        assertThat(LockRecord.decodeAll(stored))
                .containsExactly(
                        new LockRecord(
                                LockKind.PUT,
                                new Timestamp(10),
                                ByteSlice.utf8("p"),
                                100,
                                new Timestamp(12),
                                new Timestamp(13),
                                null,
                                RowLock.NO_KEY_UPDATE,
                                CommitProtocol.TWO_PHASE,
                                List.of()));
    }

    @Test
    void aReaderGetsTheLockThatIsNotShared() {
        LockRecord put =
                new LockRecord(
                        LockKind.PUT,
                        new Timestamp(10),
                        ByteSlice.EMPTY,
                        1,
                        Timestamp.ZERO,
                        new Timestamp(11),
                        null,
                        RowLock.NO_KEY_UPDATE,
                        CommitProtocol.ASYNC,
                        List.of(ByteSlice.utf8("s")));
        LockRecord shared =
                new LockRecord(
                                LockKind.LOCK,
                                new Timestamp(8),
                                ByteSlice.EMPTY,
                                1,
                                Timestamp.ZERO,
                                new Timestamp(9),
                                null,
                                RowLock.of(LockKind.LOCK),
                                CommitProtocol.TWO_PHASE,
                                List.of())
                        .withMode(RowLock.KEY_SHARE);
        ByteSlice stored = LockRecord.encode(List.of(shared, put));
        assertThat(LockRecord.decodeAll(stored)).containsExactly(put, shared);
    }

    @Test
    void aQueueIsStoredInVersionThreeAndLeavesVersionTwoBehind() {
        LockRecord first = asyncPut(10, null);
        LockRecord queued = asyncPut(8, new Timestamp(11));
        String rest =
                "0170"
                        + "64"
                        + "0000000000000000"
                        + "0000000000000021"
                        + "010176"
                        + "03"
                        + "03"
                        + "00";

        ByteSlice stored = LockRecord.encode(List.of(first, queued));

        assertThat(HexFormat.of().formatHex(stored.toByteArray()))
                .isEqualTo(
                        "030201"
                                + "01000000000000000a"
                                + rest
                                + "000000000000000b"
                                + "010000000000000008"
                                + rest);
        assertThat(LockRecord.decodeAll(stored)).containsExactly(first, queued);
        assertThat(HexFormat.of().formatHex(queued.promoted().encode().toByteArray()))
                .isEqualTo("0201" + "010000000000000008" + rest);
    }

    @Test
    void aKeyHasExactlyOneFirstLock() {
        assertThatThrownBy(() -> LockRecord.encode(List.of(asyncPut(10, null), asyncPut(12, null))))
                .hasMessageContaining("one first lock");
        assertThatThrownBy(() -> asyncPut(12, new Timestamp(11)).encode())
                .hasMessageContaining("one first lock");
    }

    @Test
    void aQueueIsFullAtSixtyFourLocksOrSixteenKibibytes() {
        List<LockRecord> locks = new ArrayList<>(List.of(asyncPut(2, null)));
        KeyLocks key = new KeyLocks(ByteSlice.EMPTY, locks, List.of());
        while (!key.isQueueFull()) {
            locks.add(asyncPut(2 + 2L * locks.size(), new Timestamp(1)));
        }
        assertThat(locks).hasSize(64);

        locks.clear();
        while (!key.isQueueFull()) {
            locks.add(
                    asyncPut(
                            2 + 2L * locks.size(),
                            locks.isEmpty() ? null : new Timestamp(1),
                            "v".repeat(1_000)));
        }
        assertThat(locks).hasSize(16);
    }

    private static LockRecord asyncPut(long start, @Nullable Timestamp queueFloor) {
        return asyncPut(start, queueFloor, "v");
    }

    private static LockRecord asyncPut(long start, @Nullable Timestamp queueFloor, String value) {
        return new LockRecord(
                LockKind.PUT,
                new Timestamp(start),
                ByteSlice.utf8("p"),
                100,
                Timestamp.ZERO,
                new Timestamp(33),
                ByteSlice.utf8(value),
                RowLock.NO_KEY_UPDATE,
                CommitProtocol.ASYNC,
                List.of(),
                false,
                queueFloor);
    }
}
