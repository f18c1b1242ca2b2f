package io.quorate.sql.lock.host;

import io.quorate.common.env.NodeId;
import io.quorate.tso.api.LockAuthority;
import io.quorate.tso.api.TimestampOracle;
import java.util.List;

/// For an engine that is its whole cluster: it always leads, and no lease outlives it.
public record SingleNodeAuthority(NodeId leader, TimestampOracle oracle) implements LockAuthority {
    @Override
    public Reading now() {
        return new Reading(1, oracle.next());
    }

    @Override
    public List<Lease> change(long term, List<Lease> added, List<Long> removed) {
        return added;
    }
}
