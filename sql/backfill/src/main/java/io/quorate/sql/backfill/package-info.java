/// Builds indexes and rewrites tables in rounds, by a distributed sort. `docs/internals/cluster.md` describes the steps,
/// and why repeated and late tasks are harmless.
@NullMarked
package io.quorate.sql.backfill;

import org.jspecify.annotations.NullMarked;
