package io.quorate.sql.session.replication;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.changelog.ChangeLog;
import io.quorate.sql.changelog.Entry;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.feed.output.Decoder;
import io.quorate.sql.feed.output.OutputOptions;
import io.quorate.sql.feed.slot.Slot;
import io.quorate.sql.feed.slot.SlotStatistics;
import io.quorate.sql.parse.ast.Option;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.numeric.UnsignedText;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The SQL functions on replication slots, by the names of their implementations.
public record SlotFunctions(ChangeLog log, SessionSlots slots) {
    /// What a returned message takes besides its data.
    private static final int ROW_BYTES = 192;

    public Object call(String function, @Nullable Object[] arguments) {
        if (!(arguments[0] instanceof String name)) {
            throw new QuorateException(
                    ErrorCode.NULL_VALUE_NOT_ALLOWED, "slot name must not be null");
        }
        return switch (function) {
            case "pg_create_logical_replication_slot" -> {
                if (Boolean.TRUE.equals(arguments[3])) {
                    throw OutputOptions.noTwoPhase();
                }
                yield position(
                        name,
                        slots.create(
                                        name,
                                        String.valueOf(arguments[1]),
                                        Boolean.TRUE.equals(arguments[2]))
                                .confirmed());
            }
            case "pg_drop_replication_slot" -> {
                slots.drop(name, false);
                yield "";
            }
            case "pg_replication_slot_advance" ->
                    position(
                            name,
                            advance(name, (Long) Check.present(arguments[1], "it is strict")));
            case "pg_logical_slot_get_binary_changes" -> changes(name, arguments, true).iterator();
            case "pg_logical_slot_peek_binary_changes" ->
                    changes(name, arguments, false).iterator();
            default -> {
                slots.requirePrivilege();
                throw new QuorateException(
                                ErrorCode.FEATURE_NOT_SUPPORTED,
                                "logical decoding output plugin \"pgoutput\" produces binary output, but function \""
                                        + function
                                        + "\" expects textual data")
                        .withHint("Use " + function.replace("_changes", "_binary_changes") + ".");
            }
        };
    }

    /// `pg_logical_emit_message`, with text or bytes.
    public long emit(@Nullable Object[] arguments) {
        ByteSlice content =
                arguments[2] instanceof ByteSlice bytes
                        ? bytes
                        : ByteSlice.utf8(String.valueOf(arguments[2]));
        return slots.emit(
                new Entry.Message(
                        Boolean.TRUE.equals(arguments[0]), String.valueOf(arguments[1]), content));
    }

    private static List<TypedDatum> position(String name, long lsn) {
        return List.of(new TypedDatum(SqlType.NAME, name), new TypedDatum(SqlType.PG_LSN, lsn));
    }

    private long advance(String name, long wanted) {
        if (wanted == 0) {
            throw new QuorateException(ErrorCode.INVALID_PARAMETER_VALUE, "invalid target WAL LSN");
        }
        Slot slot = slots.acquireToRead(name);
        try {
            long target = atMost(log.current(), wanted);
            if (target < slot.confirmed()) {
                throw new QuorateException(
                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "cannot advance replication slot to %s, minimum is %s"
                                .formatted(
                                        UnsignedText.formatLsn(target),
                                        UnsignedText.formatLsn(slot.confirmed())));
            }
            return slots.confirm(slot, target, target, SlotStatistics.NONE);
        } finally {
            slots.release(name);
        }
    }

    /// Whole transactions, until one reaches the position or the number of messages that the arguments give.
    private List<List<TypedDatum>> changes(
            String name, @Nullable Object[] arguments, boolean consumes) {
        Slot slot = slots.acquireToRead(name);
        try (Workspace workspace = slots.openWorkspace()) {
            long limit = log.current();
            long upTo = arguments[1] instanceof Long lsn && lsn != 0 ? atMost(limit, lsn) : limit;
            long rowsMax = arguments[2] instanceof Long count && count > 0 ? count : Long.MAX_VALUE;
            Decoder decoder =
                    slots.decoder(
                            slot,
                            slots.startOf(slot),
                            OutputOptions.of(options(arguments[3]), slots.postgresVersion()),
                            workspace);
            List<List<TypedDatum>> rows = new ArrayList<>();
            long reached = decoder.position();
            int whole = 0;
            long bytes = 0;
            SlotStatistics report = SlotStatistics.NONE;
            while (reached < upTo
                    && whole < rowsMax
                    && (!decoder.isDrained() || decoder.fetch(limit))) {
                Decoder.Message message = decoder.next();
                if (message != null) {
                    StatementMemory.pin((long) ROW_BYTES + message.data().length());
                    rows.add(row(message));
                    bytes += message.data().length();
                }
                // A transaction that ends behind the position is left for the next call.
                if (message != null && message.isLast() && message.lsn() <= upTo) {
                    whole = rows.size();
                    report =
                            new SlotStatistics(
                                    report.transactions() + (message.isCommit() ? 1 : 0),
                                    bytes,
                                    null);
                }
                reached = Math.min(decoder.position(), upTo);
            }
            if (consumes) {
                slots.consume(slot, reached, report);
            }
            return rows.subList(0, whole);
        } finally {
            slots.release(name);
        }
    }

    private static List<TypedDatum> row(Decoder.Message message) {
        return List.of(
                new TypedDatum(SqlType.PG_LSN, message.lsn()),
                new TypedDatum(SqlType.XID, message.xid()),
                new TypedDatum(SqlType.BYTEA, message.data().toSlice()));
    }

    private static long atMost(long limit, long lsn) {
        return Long.compareUnsigned(lsn, limit) < 0 ? lsn : limit;
    }

    private static List<Option> options(@Nullable Object given) {
        if (!(given instanceof SqlArray array)) {
            throw new QuorateException(
                    ErrorCode.NULL_VALUE_NOT_ALLOWED, "options array must not be null");
        }
        List<Option> options = new ArrayList<>();
        for (int i = 0; i < array.size(); i += 2) {
            if (i + 1 == array.size()
                    || !(array.get(i) instanceof String name)
                    || !(array.get(i + 1) instanceof String value)) {
                throw new QuorateException(
                        ErrorCode.INVALID_PARAMETER_VALUE,
                        "array must have an even number of elements, and no nulls");
            }
            options.add(new Option(name, new Option.Value.Text(value), 0));
        }
        return options;
    }
}
