/// The cost model. It chooses access paths, join orders and algorithms, sorts and stages, and between a generic and a
/// custom plan.
@NullMarked
package io.quorate.sql.optimize.cost;

import org.jspecify.annotations.NullMarked;
