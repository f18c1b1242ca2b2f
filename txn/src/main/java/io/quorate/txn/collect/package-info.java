/// Lets old versions go.
///
/// A version may be deleted once nobody can ask for it: not by reading at an old timestamp, and not to find
/// out what became of a transaction whose lock was met. Hence an order that must never be changed. A *safe
/// point* is chosen, older than every transaction that runs. Each region is first told, through its node or its log, to take no
/// lock and no write of older transactions; then its older locks are resolved. Only when no region has
/// any left may regions forget. The region's side is `io.quorate.region.mvcc.Retention`.
@NullMarked
package io.quorate.txn.collect;

import org.jspecify.annotations.NullMarked;
