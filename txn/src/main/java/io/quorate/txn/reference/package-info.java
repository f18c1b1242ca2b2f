/// Reference tables: each node's copies of them, and what a transaction does to keep those current.
///
/// A node reads its copy, and grants KEY SHARE on its keys, only under a read lease. A transaction revokes all leases of a table
/// before it commits a write to it, or locks one of its keys for UPDATE. Without a lease the table is used like any other. See
/// `docs/internals/transactions.md`.
///
/// Writers share the lock that revokes the leases, and no session holds it against them, so it is in
/// no deadlock. A bulk load revokes nothing, since it writes only keys that no valid index of a
/// committed table has.
@NullMarked
package io.quorate.txn.reference;

import org.jspecify.annotations.NullMarked;
