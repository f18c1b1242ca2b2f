/// The cost model. It chooses access paths, join orders and algorithms and sorts, and between a generic and a custom plan.
/// Distribution is chosen by row counts instead.
@NullMarked
package io.quorate.sql.optimize.cost;

import org.jspecify.annotations.NullMarked;
