package io.quorate.sql.internal;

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
import io.quorate.region.api.VersionPage;
import java.util.List;
import java.util.function.UnaryOperator;

/// The calls of a [PartialRestore] as bytes; see `docs/internals/backup-format.md`.
///
/// @param transport takes a request to [#serve] and returns its reply
public record PartialRestoreWire(UnaryOperator<ByteSlice> transport) implements PartialRestore {

    private static final Codec<Call> CALL = Codecs.of(Call.class);
    private static final Codec<Plan> PLAN = Codecs.of(Plan.class);
    private static final Codec<List<String>> MESSAGES = Codecs.list(String.class);

    sealed interface Call {}

    @Tag(1)
    record Begin(Request request) implements Call {}

    @Tag(2)
    record Ingest(@Fixed long id, VersionPage rows) implements Call {}

    @Tag(3)
    record Finish(Request request) implements Call {}

    /// Throws PROTOCOL_VIOLATION for a malformed request, which then has no effect.
    public static ByteSlice serve(PartialRestore service, ByteSlice request) {
        Call call;
        try {
            call = Codecs.decode(CALL, request);
        } catch (CorruptBytes malformed) {
            throw new QuorateException(
                            ErrorCode.PROTOCOL_VIOLATION,
                            "invalid restore request: " + malformed.getMessage())
                    .withHint("Use the quorate command of the cluster's release.");
        }
        ByteWriter reply = new ByteWriter();
        switch (call) {
            case Begin begin -> PLAN.write(service.begin(begin.request()), reply);
            case Ingest(long id, VersionPage rows) -> service.ingest(id, rows);
            case Finish finish -> MESSAGES.write(service.finish(finish.request()), reply);
        }
        return reply.intoSlice();
    }

    @Override
    public Plan begin(Request request) {
        return PLAN.read(call(new Begin(request)));
    }

    @Override
    public void ingest(long id, VersionPage rows) {
        call(new Ingest(id, rows));
    }

    @Override
    public List<String> finish(Request request) {
        return MESSAGES.read(call(new Finish(request)));
    }

    private ByteReader call(Call call) {
        return new ByteReader(transport.apply(Codecs.encode(CALL, call)));
    }
}
