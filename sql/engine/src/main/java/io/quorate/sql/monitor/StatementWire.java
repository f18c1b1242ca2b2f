package io.quorate.sql.monitor;

import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Network.Service;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What nodes ask each other about statement statistics, as bytes (docs/internals/rpc.md).
final class StatementWire {
    static final Service<Request, Reply> SERVICE =
            new Service<>(
                    "statements",
                    Codecs.versioned(1, Request.class),
                    Codecs.versioned(2, Reply.class));

    private StatementWire() {}

    /// @param reset the entries to remove; null to list all instead
    record Request(@Nullable StatementKey reset) {}

    record Reply(List<StatementTotals> totals) {}
}
