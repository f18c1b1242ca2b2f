package io.quorate.sql.session.forward;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.RecordCodec;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Network;
import io.quorate.sql.exec.NestedTables;
import io.quorate.sql.session.forward.ForwardReply.Result;
import io.quorate.sql.session.forward.ForwardRequest.Call;
import io.quorate.sql.session.plancache.PlanChoice.CustomRuns;

/// The service of forwarded statements (docs/internals/rpc.md).
public final class ForwardWire {

    /// After this long the gateway goes on without an answer.
    public static final long CALL_NANOS = 2_000_000_000L;

    private static final Codec<CustomRuns> CUSTOM_RUNS =
            Codecs.of(ForwardWire::putCustomRuns, ForwardWire::getCustomRuns);

    private static final Codec<NestedTables> NESTED =
            Codecs.tagged(NestedTables.class)
                    .with(
                            1,
                            NestedTables.class,
                            NestedTables::ranStatements,
                            Codecs.record(NestedTables.class).without("ranStatements", true))
                    .with(0, NestedTables.class, Codecs.of((_, _) -> {}, _ -> NestedTables.NONE));

    private static final Codec<Call> CALL =
            Codecs.record(Call.class).with("nested", NESTED).with("customRuns", CUSTOM_RUNS);

    private static final RecordCodec<ForwardReply> REPLY =
            Codecs.record(ForwardReply.class)
                    .with(
                            "results",
                            Codecs.list(
                                    Codecs.record(Result.class).with("customRuns", CUSTOM_RUNS)));

    /// Version 2 has the table locks.
    private static final Codec<ForwardReply> REPLIES =
            Codecs.tagged(ForwardReply.class)
                    .with(
                            1,
                            ForwardReply.class,
                            reply -> reply.tableLocks() == null,
                            REPLY.without("tableLocks", null))
                    .with(
                            2,
                            ForwardReply.class,
                            REPLY.with("tableLocks", Codecs.list(NestedTables.Lock.class)));

    public static final Network.Service<ForwardRequest, ForwardReply> SERVICE =
            new Network.Service<>(
                    "forward",
                    Codecs.versioned(
                            1,
                            Codecs.record(ForwardRequest.class).with("calls", Codecs.list(CALL))),
                    REPLIES);

    /// Takes the place of [#SERVICE] during an upgrade. No other release serves this name, so a node that has just gone back to
    /// one refuses the call even before the cluster map shows that.
    public static final Network.Service<ForwardRequest, ForwardReply> WITHIN_RELEASE =
            new Network.Service<>(
                    "forward-" + VersionRange.SUPPORTED.newest(),
                    SERVICE.requests(),
                    SERVICE.replies());

    private ForwardWire() {}

    /// For a receipt.
    public static ByteSlice encode(ForwardReply reply) {
        return Codecs.encode(REPLIES, reply);
    }

    static ForwardReply decode(ByteSlice receipt) {
        return SERVICE.replies().read(new ByteReader(receipt));
    }

    private static void putCustomRuns(CustomRuns runs, ByteWriter out) {
        out.putVarLong(runs.count());
        if (runs.count() != 0) {
            out.putLong(Double.doubleToLongBits(runs.cost()));
        }
    }

    private static CustomRuns getCustomRuns(ByteReader in) {
        long count = in.getVarLong();
        return count == 0
                ? CustomRuns.NONE
                : new CustomRuns(count, Double.longBitsToDouble(in.getLong()));
    }
}
