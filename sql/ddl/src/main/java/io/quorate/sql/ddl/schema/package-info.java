/// Changing the schema while other nodes use it.
///
/// Every node holds one [io.quorate.sql.catalog.Catalog] and a lease on its version, in the oracle's time.
/// A writer commits inside the lease of a version that accepts its writes, or not at all. A change writes
/// its descriptors and the next version in one transaction, and only when no node holds a lease below the
/// current version, so at most two adjacent versions are live.
///
/// Two adjacent versions of a changed table must not both write to it. So a change to an existing table
/// takes two versions: one that blocks its writes, and a later one with the change.
///
/// All waiting is done by locks on tables and catalog objects ([io.quorate.sql.lock]); safety does not
/// depend on them. A writer that gets its table lock and finds a block knows that the change has died, and
/// lifts it. A change that finds its block lifted, or its footprint touched by another, fails.
@NullMarked
package io.quorate.sql.ddl.schema;

import org.jspecify.annotations.NullMarked;
