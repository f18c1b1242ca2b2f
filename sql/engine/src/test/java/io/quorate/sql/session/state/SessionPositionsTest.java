package io.quorate.sql.session.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.memory.MemoryAccount;
import io.quorate.common.memory.MemoryPool;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.sql.type.tid.RowPositions.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class SessionPositionsTest {
    private static SessionPositions positions(long bytes) {
        return new SessionPositions(
                new AtomicLong(16_384)::getAndIncrement,
                new MemoryAccount(new MemoryPool("session state", bytes, null)),
                () -> {},
                _ -> false);
    }

    private static ByteSlice row(int number) {
        return ByteSlice.utf8("t" + number);
    }

    @Test
    void positionsLastForTheTransactionAndAreNeverReused() {
        SessionPositions positions = positions(64 << 20);
        List<Position> shown =
                IntStream.range(0, 140_000).mapToObj(i -> positions.positionOf(row(i))).toList();
        assertThat(
                        IntStream.range(0, shown.size())
                                .filter(i ->
                                        !row(i).equals(positions.rowAt(shown.get(i)))
                                                || !shown.get(i)
                                                        .equals(positions.positionOf(row(i)))))
                .isEmpty();

        positions.endTransaction(true);
        int oldestKept = shown.size() - Position.OFFSET_MAX;
        assertThat(positions.rowAt(shown.get(oldestKept))).isEqualTo(row(oldestKept));
        assertThat(shown.contains(positions.positionOf(row(0)))).isFalse();
        assertThat(positions.rowAt(shown.getFirst())).isNull();
    }

    @Test
    void storedTextsKeepTheirPositionsBeyondTheTransaction() {
        SessionPositions positions = positions(4_096);
        List<@Nullable Position> shown = new ArrayList<>();
        positions.keepAll();
        IntStream.range(0, 200).forEach(i -> shown.add(positions.positionOf(row(i))));

        positions.endTransaction(true);

        assertThat(IntStream.range(0, 200).mapToObj(i -> positions.positionOf(row(i))))
                .isEqualTo(shown);
    }

    @Test
    void rowsBeyondTheLimitHaveALongFormThatAnySessionReads() {
        SessionPositions positions = positions(4_096);
        SessionFormat format = SessionFormat.DEFAULT.withPositions(positions);
        List<ByteSlice> rows =
                IntStream.range(1_000_000, 1_000_200).mapToObj(SessionPositionsTest::row).toList();
        List<String> texts =
                rows.stream().map(row -> TypeText.encode(SqlType.TID, row, format)).toList();
        assertThat(texts.stream().map(text -> TypeText.decode(SqlType.TID, text, format)))
                .isEqualTo(rows);
        assertThat(texts.getFirst()).endsWith(",1)");
        assertThat(TypeText.decode(SqlType.TID, texts.getLast(), SessionFormat.DEFAULT))
                .isEqualTo(rows.getLast());

        positions.endTransaction(true);
        assertThat(positions.positionOf(rows.getLast())).isNotNull();
    }
}
