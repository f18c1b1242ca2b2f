package io.quorate.sql.api;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.codec.Fixed;
import io.quorate.common.codec.Tag;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.ExportedPages;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.VersionPage;
import io.quorate.region.api.VersionQuery;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The calls of a [BackupService] as bytes; see `docs/internals/backup-format.md`.
/// A connection that starts with the setting [#SETTING] takes only the statement [#STATEMENT],
/// whose parameter is a request and whose one result value is the reply.
public final class BackupWire implements BackupService {
    public static final String SETTING = "quorate_backup_connection";
    public static final String STATEMENT = "BACKUP $1";

    private static final Codec<Call> CALL = Codecs.versioned(1, Call.class);
    private static final Codec<ByteSlice> BYTES = Codecs.of(ByteSlice.class);
    private static final Codec<VersionQuery.Result> PAGE = Codecs.of(VersionQuery.Result.class);
    private static final Codec<ExportedPages> FILE = Codecs.of(ExportedPages.class);

    /// The ranges of a backup are prefixes, so each has an end.
    private static final Codec<KeyRange> RANGE = Codecs.record(KeyRange.class).with("end", BYTES);

    private static final Codec<Lifted> LIFTED = Codecs.of(Lifted.class);
    private static final Codec<List<KeyRange>> RANGES = Codecs.list(RANGE);
    private static final Codec<Plan> PLAN =
            Codecs.record(Plan.class)
                    .with("spans", Codecs.list(Codecs.record(Span.class).with("range", RANGE)));

    sealed interface Call {}

    @Tag(1)
    record Begin(@Fixed long backup, @Nullable Point parent, long holdMillis) implements Call {}

    @Tag(2)
    record Export(VersionQuery query) implements Call {}

    @Tag(3)
    record Hold(Point point, long millis) implements Call {}

    @Tag(4)
    record Release(@Fixed long backup) implements Call {}

    @Tag(5)
    record BeginRestore(Point point, long nextId, VersionPage catalog) implements Call {}

    @Tag(6)
    record Split(ByteSlice key) implements Call {}

    @Tag(7)
    record Ingest(Point point, VersionPage rows) implements Call {}

    @Tag(8)
    record FinishRestore(Point point, VersionPage catalog) implements Call {}

    @Tag(9)
    record ClockHistory() implements Call {}

    @Tag(16)
    record ExportFile(List<VersionQuery> queries) implements Call {}

    @Tag(32)
    record RestorePart(ByteSlice part) implements Call {}

    @Tag(33)
    record ControlJob(ByteSlice control) implements Call {}

    @Tag(34)
    record LiftRules(VersionPage catalog) implements Call {}

    private final UnaryOperator<ByteSlice> transport;

    /// @param transport takes a request to [#serve] and returns its reply
    public BackupWire(UnaryOperator<ByteSlice> transport) {
        this.transport = transport;
    }

    /// Throws PROTOCOL_VIOLATION for a malformed request, which then has no effect.
    public static ByteSlice serve(BackupService service, ByteSlice request) {
        Call call;
        try {
            call = Codecs.decode(CALL, request);
        } catch (CorruptBytes malformed) {
            throw new QuorateException(
                            ErrorCode.PROTOCOL_VIOLATION,
                            "invalid backup request: " + malformed.getMessage())
                    .withHint("Use the quorate command of the cluster's release.");
        }
        ByteWriter reply = new ByteWriter();
        switch (call) {
            case Begin(long backup, Point parent, long holdMillis) ->
                    PLAN.write(service.begin(backup, parent, holdMillis), reply);
            case Export(VersionQuery query) -> PAGE.write(service.export(query), reply);
            case ExportFile(List<VersionQuery> queries) ->
                    FILE.write(service.exportFile(queries), reply);
            case Hold(Point point, long millis) -> service.hold(point, millis);
            case Release(long backup) -> service.release(backup);
            case BeginRestore(Point point, long nextId, VersionPage catalog) ->
                    RANGES.write(service.beginRestore(point, nextId, catalog), reply);
            case LiftRules(VersionPage catalog) ->
                    LIFTED.write(service.liftUnmetRules(catalog), reply);
            case Split(ByteSlice key) -> service.split(key);
            case Ingest(Point point, VersionPage rows) -> service.ingest(point, rows);
            case FinishRestore(Point point, VersionPage catalog) ->
                    service.finishRestore(point, catalog);
            case ClockHistory() -> BYTES.write(service.clockHistory(), reply);
            case RestorePart(ByteSlice part) -> BYTES.write(service.restorePart(part), reply);
            case ControlJob(ByteSlice control) -> BYTES.write(service.controlJob(control), reply);
        }
        return reply.intoSlice();
    }

    @Override
    public Plan begin(long backup, @Nullable Point parent, long holdMillis) {
        return PLAN.read(call(new Begin(backup, parent, holdMillis)));
    }

    @Override
    public VersionQuery.Result export(VersionQuery query) {
        return PAGE.read(call(new Export(query)));
    }

    @Override
    public ExportedPages exportFile(List<VersionQuery> queries) {
        try {
            return FILE.read(call(new ExportFile(queries)));
        } catch (QuorateException refused) {
            // The answer of a release that has no such call.
            if (refused.code() != ErrorCode.PROTOCOL_VIOLATION) {
                throw refused;
            }
            return ExportedPages.fillFile(
                    queries, (query, _) -> ExportedPages.of(export(query)), () -> true);
        }
    }

    @Override
    public void hold(Point point, long millis) {
        call(new Hold(point, millis));
    }

    @Override
    public void release(long backup) {
        call(new Release(backup));
    }

    @Override
    public ByteSlice clockHistory() {
        try {
            return call(new ClockHistory()).getBytes();
        } catch (QuorateException refused) {
            // The answer of a release that has no such call.
            if (refused.code() == ErrorCode.PROTOCOL_VIOLATION) {
                return ByteSlice.EMPTY;
            }
            throw refused;
        }
    }

    @Override
    public Lifted liftUnmetRules(VersionPage catalog) {
        return LIFTED.read(call(new LiftRules(catalog)));
    }

    @Override
    public List<KeyRange> beginRestore(Point point, long nextId, VersionPage catalog) {
        return RANGES.read(call(new BeginRestore(point, nextId, catalog)));
    }

    @Override
    public void split(ByteSlice key) {
        call(new Split(key));
    }

    @Override
    public void ingest(Point point, VersionPage rows) {
        call(new Ingest(point, rows));
    }

    @Override
    public void finishRestore(Point point, VersionPage catalog) {
        call(new FinishRestore(point, catalog));
    }

    @Override
    public ByteSlice restorePart(ByteSlice call) {
        return BYTES.read(call(new RestorePart(call)));
    }

    @Override
    public ByteSlice controlJob(ByteSlice call) {
        return BYTES.read(call(new ControlJob(call)));
    }

    private ByteReader call(Call call) {
        return new ByteReader(transport.apply(Codecs.encode(CALL, call)));
    }
}
