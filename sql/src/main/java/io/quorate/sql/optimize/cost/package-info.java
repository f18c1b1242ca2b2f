/// The cost model. Every choice between physical plans, and between a generic and a custom plan, uses it.
@NullMarked
package io.quorate.sql.optimize.cost;

import org.jspecify.annotations.NullMarked;
