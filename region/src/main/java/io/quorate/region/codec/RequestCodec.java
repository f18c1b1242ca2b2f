package io.quorate.region.codec;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.RecordCodec;
import io.quorate.region.api.CommittedTxn;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RegionRequest.Get;
import io.quorate.region.api.RegionRequest.RunProgram;
import io.quorate.region.api.RegionRequest.Scan;
import java.util.List;

/// Encodes a request. The transactions that a read knows to be committed precede its tag, if there are any.
final class RequestCodec implements Codec<RegionRequest> {

    private static final int COMMITTED_PREFIX = 20;
    private static final Codec<List<CommittedTxn>> COMMITTED = Codecs.list(CommittedTxn.class);
    private static final Codec<Get> GET =
            withoutCommitted(Get.class).without("bytesMax", Integer.MAX_VALUE);

    private static final Codec<RegionRequest> BODY =
            Codecs.tagged(RegionRequest.class)
                    .with(1, Get.class, get -> get.bytesMax() == Integer.MAX_VALUE, GET)
                    .with(
                            18,
                            Get.class,
                            Codecs.of(RequestCodec::writeBounded, RequestCodec::readBounded))
                    .with(2, Scan.class, withoutCommitted(Scan.class))
                    .with(16, RunProgram.class, withoutCommitted(RunProgram.class));

    @Override
    public void write(RegionRequest request, ByteWriter out) {
        List<CommittedTxn> committed =
                switch (request) {
                    case Get get -> get.committed();
                    case Scan scan -> scan.committed();
                    case RunProgram run -> run.committed();
                    default -> List.of();
                };
        if (!committed.isEmpty()) {
            out.putByte(COMMITTED_PREFIX);
            COMMITTED.write(committed, out);
        }
        BODY.write(request, out);
    }

    @Override
    public RegionRequest read(ByteReader in) {
        if (!in.skipIf(COMMITTED_PREFIX)) {
            return BODY.read(in);
        }
        List<CommittedTxn> committed = COMMITTED.read(in);
        return switch (BODY.read(in)) {
            case Get get -> complete(get, get.bytesMax(), committed);
            case Scan scan ->
                    new Scan(
                            scan.header(),
                            scan.range(),
                            scan.reverse(),
                            scan.limit(),
                            scan.bytesMax(),
                            scan.read(),
                            scan.resolved(),
                            committed);
            case RunProgram run ->
                    new RunProgram(
                            run.header(),
                            run.range(),
                            run.keysMax(),
                            run.read(),
                            run.resolved(),
                            run.program(),
                            committed);
            case RegionRequest other -> other;
        };
    }

    private static <T> RecordCodec<T> withoutCommitted(Class<T> read) {
        return Codecs.record(read).without("committed", List.of());
    }

    private static void writeBounded(Get get, ByteWriter out) {
        GET.write(get, out);
        out.putVarInt(get.bytesMax());
    }

    private static Get readBounded(ByteReader in) {
        return complete(GET.read(in), in.getVarInt(), List.of());
    }

    private static Get complete(Get get, int bytesMax, List<CommittedTxn> committed) {
        return new Get(get.header(), get.keys(), bytesMax, get.read(), get.resolved(), committed);
    }
}
