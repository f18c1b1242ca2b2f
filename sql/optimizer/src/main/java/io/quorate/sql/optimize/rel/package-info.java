/// The logical plan as Calcite nodes.
///
/// Filters, projections, outer joins, set operations and sorts are Calcite's own classes, so its rules
/// apply to them. Scans, n-ary inner joins and operators whose semantics Calcite cannot express are
/// classes of this package. Expressions keep their PostgreSQL meaning: Calcite sees their column
/// references, boolean structure and strictness, and never evaluates or simplifies them.
@NullMarked
package io.quorate.sql.optimize.rel;

import org.jspecify.annotations.NullMarked;
