/// Plans of statements that were sent as text, found again by that text.
///
/// A text is looked for as it is first, then with its literals taken out ([StatementText]). What stays
/// is the shape of a statement ([Shape]); a plan with the literals left open
/// ([io.quorate.sql.bind.scope.OpenLiterals]) serves all that share the shape, apart from the literals that
/// it depends on, by whose texts it is known, too.
///
/// A plan also depends on the search path, which is the same for a whole [PlanSpace], and on what binding looked up in the
/// schema ([io.quorate.sql.catalog.SchemaReads]). It outlives every schema change that leaves those lookups alone. The
/// statistics of a table are part of its descriptor.
/// Where they tell values apart, a statement is known by its
/// exact text only ([io.quorate.sql.plan.PhysicalPlan#dependsOnValues()]), unless its values make it a
/// [io.quorate.sql.optimize.ShortScan].
@NullMarked
package io.quorate.sql.session.plancache;

import org.jspecify.annotations.NullMarked;
