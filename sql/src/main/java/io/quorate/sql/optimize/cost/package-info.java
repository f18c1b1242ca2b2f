/// The cost model. It chooses access paths, join algorithms and sorts, and between a generic and a custom plan. Join order
/// and distribution are chosen by row counts instead.
@NullMarked
package io.quorate.sql.optimize.cost;

import org.jspecify.annotations.NullMarked;
