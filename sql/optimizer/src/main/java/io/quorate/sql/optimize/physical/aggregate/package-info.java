/// The physical operators for aggregation, at the gateway or pushed down to regions.
@NullMarked
package io.quorate.sql.optimize.physical.aggregate;

import org.jspecify.annotations.NullMarked;
