package io.quorate.sql.api;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.VersionPage;
import io.quorate.region.api.VersionQuery;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The calls of a [BackupService] as bytes; see `docs/internals/backup-format.md`.
/// A connection that starts with the setting [#SETTING] takes only the statement [#STATEMENT],
/// whose parameter is a request and whose one result value is the reply.
public final class BackupWire implements BackupService {
    public static final String SETTING = "quorate_backup_connection";
    public static final String STATEMENT = "BACKUP $1";

    private static final int VERSION = 1;

    private static final int BEGIN = 1;
    private static final int EXPORT = 2;
    private static final int HOLD = 3;
    private static final int RELEASE = 4;
    private static final int BEGIN_RESTORE = 5;
    private static final int SPLIT = 6;
    private static final int INGEST = 7;
    private static final int FINISH_RESTORE = 8;
    private static final int CLOCK_HISTORY = 9;
    private static final int RESTORE_PART = 32;

    private final UnaryOperator<ByteSlice> transport;

    /// @param transport takes a request to [#serve] and returns its reply
    public BackupWire(UnaryOperator<ByteSlice> transport) {
        this.transport = transport;
    }

    /// Throws PROTOCOL_VIOLATION for a malformed request, which then has no effect.
    public static ByteSlice serve(BackupService service, ByteSlice request) {
        Consumer<ByteWriter> call;
        try {
            ByteReader in = new ByteReader(request);
            call = readCall(service, in);
            in.expectEnd();
        } catch (CorruptBytes malformed) {
            throw new QuorateException(
                            ErrorCode.PROTOCOL_VIOLATION,
                            "invalid backup request: " + malformed.getMessage())
                    .withHint("Use the quorate command of the cluster's release.");
        }
        ByteWriter reply = new ByteWriter();
        call.accept(reply);
        return reply.intoSlice();
    }

    private static Consumer<ByteWriter> readCall(BackupService service, ByteReader in) {
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptBytes("version " + version);
        }
        int kind = in.getByte();
        return switch (kind) {
            case BEGIN -> {
                long backup = in.getLong();
                Point parent = in.getBoolean() ? readPoint(in) : null;
                long holdMillis = in.getVarLong();
                yield out -> writePlan(service.begin(backup, parent, holdMillis), out);
            }
            case EXPORT -> {
                VersionQuery query = VersionQuery.read(in);
                yield out -> service.export(query).write(out);
            }
            case HOLD -> {
                Point point = readPoint(in);
                long millis = in.getVarLong();
                yield _ -> service.hold(point, millis);
            }
            case RELEASE -> {
                long backup = in.getLong();
                yield _ -> service.release(backup);
            }
            case BEGIN_RESTORE -> {
                Point point = readPoint(in);
                long nextId = in.getVarLong();
                VersionPage catalog = new VersionPage(in.getBytes());
                yield out ->
                        writeList(
                                service.beginRestore(point, nextId, catalog),
                                out,
                                BackupWire::writeRange);
            }
            case SPLIT -> {
                ByteSlice key = in.getBytes();
                yield _ -> service.split(key);
            }
            case INGEST -> {
                Point point = readPoint(in);
                VersionPage rows = new VersionPage(in.getBytes());
                yield _ -> service.ingest(point, rows);
            }
            case FINISH_RESTORE -> {
                Point point = readPoint(in);
                VersionPage catalog = new VersionPage(in.getBytes());
                yield _ -> service.finishRestore(point, catalog);
            }
            case CLOCK_HISTORY -> out -> out.putBytes(service.clockHistory());
            case RESTORE_PART -> {
                ByteSlice call = in.getBytes();
                yield out -> out.putBytes(service.restorePart(call));
            }
            default -> throw new CorruptBytes("kind " + kind);
        };
    }

    @Override
    public Plan begin(long backup, @Nullable Point parent, long holdMillis) {
        ByteReader in =
                call(
                        BEGIN,
                        out -> {
                            out.putLong(backup);
                            out.putBoolean(parent != null);
                            if (parent != null) {
                                writePoint(parent, out);
                            }
                            out.putVarLong(holdMillis);
                        });
        return new Plan(
                new Timestamp(in.getLong()),
                in.getVarLong(),
                readList(in, each -> new Span(readRange(each), each.getBoolean())),
                readList(in, ByteReader::getBytes));
    }

    @Override
    public VersionQuery.Result export(VersionQuery query) {
        return VersionQuery.Result.read(call(EXPORT, query::write));
    }

    @Override
    public void hold(Point point, long millis) {
        call(
                HOLD,
                out -> {
                    writePoint(point, out);
                    out.putVarLong(millis);
                });
    }

    @Override
    public void release(long backup) {
        call(RELEASE, out -> out.putLong(backup));
    }

    @Override
    public ByteSlice clockHistory() {
        try {
            return call(CLOCK_HISTORY, _ -> {}).getBytes();
        } catch (QuorateException refused) {
            // The answer of a release that has no such call.
            if (refused.code() == ErrorCode.PROTOCOL_VIOLATION) {
                return ByteSlice.EMPTY;
            }
            throw refused;
        }
    }

    @Override
    public List<KeyRange> beginRestore(Point point, long nextId, VersionPage catalog) {
        ByteReader in =
                call(
                        BEGIN_RESTORE,
                        out -> {
                            writePoint(point, out);
                            out.putVarLong(nextId);
                            out.putBytes(catalog.bytes());
                        });
        return readList(in, BackupWire::readRange);
    }

    @Override
    public void split(ByteSlice key) {
        call(SPLIT, out -> out.putBytes(key));
    }

    @Override
    public void ingest(Point point, VersionPage rows) {
        call(
                INGEST,
                out -> {
                    writePoint(point, out);
                    out.putBytes(rows.bytes());
                });
    }

    @Override
    public void finishRestore(Point point, VersionPage catalog) {
        call(
                FINISH_RESTORE,
                out -> {
                    writePoint(point, out);
                    out.putBytes(catalog.bytes());
                });
    }

    @Override
    public ByteSlice restorePart(ByteSlice call) {
        return call(RESTORE_PART, out -> out.putBytes(call)).getBytes();
    }

    private ByteReader call(int kind, Consumer<ByteWriter> arguments) {
        ByteWriter out = new ByteWriter();
        out.putByte(VERSION);
        out.putByte(kind);
        arguments.accept(out);
        return new ByteReader(transport.apply(out.intoSlice()));
    }

    private static void writePlan(Plan plan, ByteWriter out) {
        out.putLong(plan.at().value());
        out.putVarLong(plan.nextId());
        writeList(
                plan.spans(),
                out,
                (span, to) -> {
                    writeRange(span.range(), to);
                    to.putBoolean(span.isNew());
                });
        writeList(plan.boundaries(), out, (key, to) -> to.putBytes(key));
    }

    private static void writePoint(Point point, ByteWriter out) {
        out.putLong(point.backup());
        out.putLong(point.at().value());
    }

    private static Point readPoint(ByteReader in) {
        return new Point(in.getLong(), new Timestamp(in.getLong()));
    }

    private static void writeRange(KeyRange range, ByteWriter out) {
        out.putBytes(range.start());
        out.putBytes(Check.present(range.end(), "the ranges of a backup are prefixes"));
    }

    private static KeyRange readRange(ByteReader in) {
        return new KeyRange(in.getBytes(), in.getBytes());
    }

    private static <T> void writeList(
            List<T> values, ByteWriter out, BiConsumer<T, ByteWriter> write) {
        out.putVarInt(values.size());
        values.forEach(value -> write.accept(value, out));
    }

    private static <T> List<T> readList(ByteReader in, Function<ByteReader, T> read) {
        List<T> values = new ArrayList<>();
        for (int left = in.getCount(); left > 0; left--) {
            values.add(read.apply(in));
        }
        return values;
    }
}
