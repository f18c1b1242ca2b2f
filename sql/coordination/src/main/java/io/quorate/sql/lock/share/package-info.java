/// The KEY SHARE locks on rows of reference tables, which each node grants to its own transactions.
///
/// A node grants one on an entry of a unique index, under the table's read lease. The lock outlasts
/// the read lease, but its holder has to commit within the node's lock lease.
///
/// | Transaction | Takes the lock |
/// |---|---|
/// | Pessimistic | At the foreign key's check |
/// | Optimistic | Before its commit. If the table has had a writer since the check, it prewrites the lock as usual |
/// | A leaf | Never. Its root does when it adopts the result, or else runs the statement itself |
///
/// Only the mode UPDATE conflicts with KEY SHARE. Before a transaction locks or prewrites a key in
/// that mode, it revokes the read leases until its end, so later checks go to the region. It then asks
/// all nodes two things:
///
/// - Who holds the key. It polls until the holders are gone, and reports the wait to the deadlock
///   detector. It has not locked the row yet, so a holder can still update that.
/// - When a holder last committed. A commit after the asker's snapshot counts as a newer row, as the
///   record of a lock in a region does. The statement runs again, or fails with 40001.
///
/// Where a node does not know, it assumes a conflict. The newest commit that it has forgotten, and the
/// end of its last lost lease, count as commits on every key. A commit with an unknown outcome counts
/// at the latest timestamp that it can have, and the asker waits until that has passed.
@NullMarked
package io.quorate.sql.lock.share;

import org.jspecify.annotations.NullMarked;
