/// The coordinator of transactions: Percolator's two-phase commit over the regions, with pessimistic
/// locks as PostgreSQL's users expect them.
///
/// [Transactions] assembles the parts: `buffer` keeps a transaction's writes, `read` reads its
/// snapshot, `lock` resolves the locks met on the way and takes those it needs, `commit` decides the
/// outcome, `call` talks to regions. ARCHITECTURE.md describes the protocol under "Transactions".
@NullMarked
package io.quorate.txn;

import org.jspecify.annotations.NullMarked;
