/// Table locks and advisory locks for the whole cluster.
///
/// The leader of the oracle is the host: it keeps the queues in memory. Each node keeps the claims of its own
/// sessions and reports them, so a new host rebuilds its state from the nodes. It grants nothing until every lease
/// has reported or was revoked.
///
/// The modes that ordinary statements take do not conflict with each other, so a node grants them itself. When a
/// conflicting mode is requested, the host *marks* the table. Every node then reports its holders and sends further
/// requests to the host, and the stronger lock waits until all have acknowledged the mark.
///
/// A node may hold a lock as a *reservation*, which its sessions use in turn without asking. The host
/// recalls it when a request waits. Reports and grants also carry a *schema hint*, which tells a new
/// holder whether an earlier one may have committed a schema version that its node lacks.
///
/// A lease ends at a timestamp of the oracle, and a transaction commits only at timestamps inside the leases of its
/// locks. The host revokes a lease only after that timestamp. So a holder that has lost its lock cannot commit,
/// whatever its clock says.
@NullMarked
package io.quorate.sql.lock;

import org.jspecify.annotations.NullMarked;
