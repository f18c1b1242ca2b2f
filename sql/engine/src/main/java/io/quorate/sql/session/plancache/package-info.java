/// Finds the plan of a statement by its text.
///
/// A text is looked up as it is, and then by its shape: the text without comments, values and the exact lengths of lists
/// ([StatementText]). The literals that vary within a [Shape] are parameters of its plans
/// ([io.quorate.sql.bind.scope.OpenLiterals]); the others are part of the key.
///
/// A plan also depends on the search path, which is the same for a whole [PlanSpace], and on what binding looked up in the
/// schema ([io.quorate.sql.catalog.SchemaReads]). It outlives every schema change that leaves those lookups alone. The
/// statistics of a table are part of its descriptor.
@NullMarked
package io.quorate.sql.session.plancache;

import org.jspecify.annotations.NullMarked;
