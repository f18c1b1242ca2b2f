package io.quorate.sql.monitor;

import io.quorate.common.codec.Added;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Network.Service;
import java.util.ArrayList;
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

    /// @param work one for each of the totals; nullable only because it is [Added]
    record Reply(
            List<StatementTotals> totals, @Added(1) @Nullable List<StatementTotals.Work> work) {
        static Reply of(List<StatementTotals> totals) {
            return new Reply(totals, totals.stream().map(StatementTotals::work).toList());
        }

        List<StatementTotals> withWork() {
            List<StatementTotals> complete = new ArrayList<>(totals);
            for (int i = 0; work != null && i < work.size(); i++) {
                complete.set(i, totals.get(i).with(work.get(i)));
            }
            return complete;
        }
    }
}
