/// Index range extraction: which keys of which index can satisfy a predicate, and in which order they come.
///
/// [AccessPaths] lists the ways to read a table and leaves the choice to the cost model. [KeyPredicates] turns
/// conjuncts into comparisons of single index columns, [IndexMatcher] combines those into spans, and
/// [IndexOrder] tells which sorts a scan makes unnecessary. Operands stay expressions, so a plan is valid for
/// all parameter values; the executor encodes, intersects and merges the ranges. [TermMatcher] does the same for inverted
/// indexes, and [TermEstimate] tells what their searches read.
@NullMarked
package io.quorate.sql.optimize.range;

import org.jspecify.annotations.NullMarked;
