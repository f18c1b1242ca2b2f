package io.quorate.tso;

import io.quorate.common.env.NodeId;
import io.quorate.tso.api.LockAuthority;
import io.quorate.tso.meta.MetaCommand;
import io.quorate.tso.meta.MetaResult;
import io.quorate.tso.oracle.LeaderTerm;
import io.quorate.tso.rpc.TsoReply;
import io.quorate.tso.rpc.TsoRequest;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The [LockAuthority] of one node. It never asks another node's oracle.
record LockLeases(OracleReplica replica, OracleLeader local, Supplier<@Nullable NodeId> leaderHint)
        implements LockAuthority {
    @Override
    public @Nullable NodeId leader() {
        return leaderHint.get();
    }

    @Override
    public @Nullable Reading now() {
        long term = replica.term().term();
        return term != LeaderTerm.NOT_LEADING
                        && local.handle(new TsoRequest.GetTimestamps(1))
                                instanceof TsoReply.Timestamps drawn
                        && replica.term().term() == term
                ? new Reading(term, drawn.first())
                : null;
    }

    @Override
    public @Nullable List<Lease> change(long term, List<Lease> added, List<Long> removed) {
        return local.applyIn(term, new MetaCommand.ChangeLockLeases(added, removed))
                        instanceof MetaResult.LockLeases(List<Lease> leases)
                ? leases
                : null;
    }
}
