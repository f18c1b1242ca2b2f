/// Logical rewrites: the phases of Calcite's Hep planner, and the rules that Quorate adds to Calcite's.
/// [Rewriter] lists them in order.
@NullMarked
package io.quorate.sql.optimize.rewrite;

import org.jspecify.annotations.NullMarked;
