package io.quorate.sql.lock.rpc;

import io.quorate.sql.lock.model.LockSpace;
import io.quorate.sql.lock.rpc.LockSync.Reply;

/// What the host would reply to a node's next report, sent unasked. It saves the node that report.
/// It may be lost, or overtake a reply, and it does not renew the lease.
public record LockNews(LockSpace space, Reply.Renewed reply) {}
