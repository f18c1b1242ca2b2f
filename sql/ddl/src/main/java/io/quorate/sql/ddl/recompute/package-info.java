/// Keeps stored results right when the definitions that computed them change.
///
/// [io.quorate.sql.ddl.recompute.Staleness] asks which computations of a table are outdated, for
/// DDL, restores and changes of a database's values alike.
/// [io.quorate.sql.ddl.recompute.Recomputation] rebuilds or validates them.
/// [io.quorate.sql.ddl.recompute.ComputedDataJobs] rebuilds in the background the indexes that are
/// left outdated, and those that a corrected built-in has changed.
@NullMarked
package io.quorate.sql.ddl.recompute;

import org.jspecify.annotations.NullMarked;
