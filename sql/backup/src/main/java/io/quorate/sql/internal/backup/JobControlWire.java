package io.quorate.sql.internal.backup;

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
import io.quorate.sql.api.BackupService;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The calls of a [JobControl] as bytes.
///
/// @param transport takes a request to [#serve] and returns its reply
public record JobControlWire(UnaryOperator<ByteSlice> transport) implements JobControl {
    private static final Codec<Call> CALL = Codecs.of(Call.class);
    private static final Codec<JobControl.Status> STATUS = Codecs.of(JobControl.Status.class);
    private static final Codec<List<ByteSlice>> KEYS = Codecs.list(ByteSlice.class);
    private static final Codec<Restored> RESTORED = Codecs.of(Restored.class);
    private static final Codec<Origin> ORIGIN = Codecs.of(Origin.class);
    private static final Codec<List<Scheduled>> SCHEDULED = Codecs.list(Scheduled.class);

    sealed interface Call {}

    @Tag(1)
    record Exchange(JobControl.Update update) implements Call {}

    @Tag(2)
    record End(@Fixed long driver, @Nullable String error) implements Call {}

    @Tag(3)
    record Boundaries() implements Call {}

    @Tag(4)
    record AdvanceRestore(BackupService.Point point, Restored restored) implements Call {}

    @Tag(5)
    record GetOrigin(List<Long> backups) implements Call {}

    @Tag(6)
    record ScheduledChains() implements Call {}

    /// Throws PROTOCOL_VIOLATION for a malformed request, which then has no effect.
    public static ByteSlice serve(JobControl service, ByteSlice request) {
        Call call;
        try {
            call = Codecs.decode(CALL, request);
        } catch (CorruptBytes malformed) {
            throw new QuorateException(
                            ErrorCode.PROTOCOL_VIOLATION,
                            "invalid job request: " + malformed.getMessage())
                    .withHint("Use the quorate command of the cluster's release.");
        }
        ByteWriter reply = new ByteWriter();
        switch (call) {
            case Exchange exchange -> STATUS.write(service.exchange(exchange.update()), reply);
            case End end -> service.end(end.driver(), end.error());
            case Boundaries() -> KEYS.write(service.boundaries(), reply);
            case GetOrigin get -> ORIGIN.write(service.origin(get.backups()), reply);
            case ScheduledChains() -> SCHEDULED.write(service.scheduledChains(), reply);
            case AdvanceRestore advance ->
                    RESTORED.write(
                            service.advanceRestore(advance.point(), advance.restored()), reply);
        }
        return reply.intoSlice();
    }

    @Override
    public JobControl.Status exchange(JobControl.Update update) {
        return STATUS.read(call(new Exchange(update)));
    }

    @Override
    public void end(long driver, @Nullable String error) {
        call(new End(driver, error));
    }

    @Override
    public List<ByteSlice> boundaries() {
        return KEYS.read(call(new Boundaries()));
    }

    @Override
    public Restored advanceRestore(BackupService.Point point, Restored restored) {
        return RESTORED.read(call(new AdvanceRestore(point, restored)));
    }

    @Override
    public Origin origin(List<Long> backups) {
        return ORIGIN.read(call(new GetOrigin(backups)));
    }

    @Override
    public List<Scheduled> scheduledChains() {
        return SCHEDULED.read(call(new ScheduledChains()));
    }

    private ByteReader call(Call call) {
        return new ByteReader(transport.apply(Codecs.encode(CALL, call)));
    }
}
