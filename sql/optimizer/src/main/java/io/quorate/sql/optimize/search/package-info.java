/// The cost-based search: Calcite's Volcano planner, run top-down with [Collation], [RowGoal] and [Site] as required
/// traits. Its rules only order joins and implement nodes, so the search space grows linearly with the query.
@NullMarked
package io.quorate.sql.optimize.search;

import org.jspecify.annotations.NullMarked;
