package io.quorate.sql.monitor;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Network.Service;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What nodes ask each other about statement statistics, as bytes (docs/internals/rpc.md).
final class StatementWire {

    private static final Codec<Reply> WITHOUT_ROUND_TRIPS =
            Codecs.record(Reply.class)
                    .with(
                            "totals",
                            Codecs.list(
                                    Codecs.record(StatementTotals.class).without("roundTrips", 0L)))
                    .without("hasRoundTrips", false);

    private static final Codec<Reply> REPLIES =
            Codecs.tagged(Reply.class)
                    .with(1, Reply.class, reply -> !reply.hasRoundTrips(), WITHOUT_ROUND_TRIPS)
                    .with(
                            2,
                            Reply.class,
                            Codecs.record(Reply.class).without("hasRoundTrips", true));

    static final Service<Request, Reply> SERVICE =
            new Service<>("statements", Codecs.versioned(1, Request.class), REPLIES);

    private StatementWire() {}

    /// @param reset the entries to remove; null to list all instead
    record Request(@Nullable StatementKey reset) {}

    record Reply(List<StatementTotals> totals, boolean hasRoundTrips) {}
}
