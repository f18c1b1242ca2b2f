package io.quorate.sql.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.VersionPage;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The calls of a [PartialRestore] as bytes; see `docs/internals/backup-format.md`.
///
/// @param transport takes a request to [#serve] and returns its reply
public record PartialRestoreWire(UnaryOperator<ByteSlice> transport) implements PartialRestore {
    private static final int BEGIN = 1;
    private static final int INGEST = 2;
    private static final int FINISH = 3;

    /// Throws PROTOCOL_VIOLATION for a malformed request, which then has no effect.
    public static ByteSlice serve(PartialRestore service, ByteSlice request) {
        Consumer<ByteWriter> call;
        try {
            ByteReader in = new ByteReader(request);
            call = readCall(service, in);
            in.expectEnd();
        } catch (CorruptBytes malformed) {
            throw new QuorateException(
                            ErrorCode.PROTOCOL_VIOLATION,
                            "invalid restore request: " + malformed.getMessage())
                    .withHint("Use the quorate command of the cluster's release.");
        }
        ByteWriter reply = new ByteWriter();
        call.accept(reply);
        return reply.intoSlice();
    }

    private static Consumer<ByteWriter> readCall(PartialRestore service, ByteReader in) {
        int kind = in.getByte();
        return switch (kind) {
            case BEGIN -> {
                Request request = readRequest(in);
                yield out -> {
                    Plan plan = service.begin(request);
                    out.putVarInt(plan.prefixes().size());
                    plan.prefixes()
                            .forEach((from, to) -> {
                                out.putBytes(from);
                                out.putBytes(to);
                            });
                    writeMessages(plan.messages(), out);
                };
            }
            case INGEST -> {
                long id = in.getLong();
                VersionPage rows = new VersionPage(in.getBytes());
                yield _ -> service.ingest(id, rows);
            }
            case FINISH -> {
                Request request = readRequest(in);
                yield out -> writeMessages(service.finish(request), out);
            }
            default -> throw new CorruptBytes("kind " + kind);
        };
    }

    @Override
    public Plan begin(Request request) {
        ByteReader in = call(BEGIN, out -> writeRequest(request, out));
        NavigableMap<ByteSlice, ByteSlice> prefixes = new TreeMap<>();
        for (int left = in.getCount(); left > 0; left--) {
            prefixes.put(in.getBytes(), in.getBytes());
        }
        return new Plan(prefixes, readMessages(in));
    }

    @Override
    public void ingest(long id, VersionPage rows) {
        call(
                INGEST,
                out -> {
                    out.putLong(id);
                    out.putBytes(rows.bytes());
                });
    }

    @Override
    public List<String> finish(Request request) {
        return readMessages(call(FINISH, out -> writeRequest(request, out)));
    }

    private ByteReader call(int kind, Consumer<ByteWriter> arguments) {
        ByteWriter out = new ByteWriter();
        out.putByte(kind);
        arguments.accept(out);
        return new ByteReader(transport.apply(out.intoSlice()));
    }

    private static void writeRequest(Request request, ByteWriter out) {
        Selection selection = request.selection();
        out.putLong(request.id());
        out.putLong(request.at().value());
        out.putString(selection.database());
        writeOptional(selection.table(), out);
        writeOptional(selection.newName(), out);
        writeOptional(selection.targetDatabase(), out);
        out.putBytes(request.catalog().bytes());
    }

    private static Request readRequest(ByteReader in) {
        return new Request(
                in.getLong(),
                new Timestamp(in.getLong()),
                new Selection(in.getString(), readOptional(in), readOptional(in), readOptional(in)),
                new VersionPage(in.getBytes()));
    }

    private static void writeOptional(@Nullable String text, ByteWriter out) {
        out.putBoolean(text != null);
        if (text != null) {
            out.putString(text);
        }
    }

    private static @Nullable String readOptional(ByteReader in) {
        return in.getBoolean() ? in.getString() : null;
    }

    private static void writeMessages(List<String> messages, ByteWriter out) {
        out.putVarInt(messages.size());
        messages.forEach(out::putString);
    }

    private static List<String> readMessages(ByteReader in) {
        List<String> messages = new ArrayList<>();
        for (int left = in.getCount(); left > 0; left--) {
            messages.add(in.getString());
        }
        return messages;
    }
}
