package io.quorate.sql.plpgsql;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.nested.BodyRows;
import io.quorate.sql.nested.BodyType;
import io.quorate.sql.plpgsql.syntax.Command;
import io.quorate.sql.plpgsql.syntax.Names;
import io.quorate.sql.type.ValueSize;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The rounds of a running loop. Each has a row with the values of the loop's variables, which is empty for LOOP and WHILE.
final class Rounds {
    private final Command.Repeated loop;
    private final List<OutputColumn> columns;
    private final Supplier<@Nullable Object @Nullable []> source;
    private final BooleanSupplier canReadAhead;
    private final Deque<@Nullable Object[]> ahead = new ArrayDeque<>(0);
    private long taken;

    /// @param source has no side effects, and gives null after the last row
    Rounds(
            Command.Repeated loop,
            List<OutputColumn> columns,
            Supplier<@Nullable Object @Nullable []> source) {
        this(loop, columns, source, () -> true);
    }

    Rounds(Command.Repeated loop, BodyRows rows) {
        this(loop, rows.columns(), rows::next, rows::canReadAhead);
    }

    private Rounds(
            Command.Repeated loop,
            List<OutputColumn> columns,
            Supplier<@Nullable Object @Nullable []> source,
            BooleanSupplier canReadAhead) {
        this.loop = loop;
        this.columns = columns;
        this.source = source;
        this.canReadAhead = canReadAhead;
    }

    Command.Repeated loop() {
        return loop;
    }

    List<OutputColumn> columns() {
        return columns;
    }

    /// How many rounds have begun.
    long taken() {
        return taken;
    }

    /// Assigns the loop's variables for the next round. False if there is none.
    boolean next(Activation activation) {
        @Nullable Object[] row = ahead.isEmpty() ? source.get() : ahead.removeFirst();
        if (row == null) {
            return false;
        }
        taken++;
        switch (loop) {
            case Command.Loop _ -> {}
            case Command.ForRange range -> activation.store(range.counter().index(), row[0]);
            case Command.ForRows query -> activation.assignRow(query.targets(), columns, row);
            case Command.ForCursor cursor ->
                    activation.assignRow(
                            List.of(new Names.Found(cursor.record(), null)), columns, row);
            case Command.ForEach each ->
                    ArrayParts.assign(
                            activation, each.targets(), row[0], BodyType.of(columns.getFirst()));
        }
        return true;
    }

    /// The rows of the next rounds, as far as they can be known. They stay to be taken.
    List<@Nullable Object[]> peek(int rowsMax, long bytesMax) {
        List<@Nullable Object[]> rows = new ArrayList<>();
        long bytes = 0;
        while (rows.size() < rowsMax && (!ahead.isEmpty() || readAhead())) {
            bytes += ValueSize.ofRow(ahead.getFirst());
            if (bytes > bytesMax) {
                break;
            }
            rows.add(ahead.removeFirst());
        }
        rows.reversed().forEach(ahead::addFirst);
        return rows;
    }

    private boolean readAhead() {
        try {
            @Nullable Object[] row = canReadAhead.getAsBoolean() ? source.get() : null;
            return row != null && ahead.add(row);
        } catch (QuorateException early) {
            // The source throws it again if the loop gets that far.
            Cancellation.check();
            return false;
        }
    }

    /// Passes over rounds that another node has begun, after [#peek].
    void skip(int count) {
        for (int i = 0; i < count; i++) {
            ahead.removeFirst();
        }
        taken += count;
    }
}
