/// Operators for values, projections, filters, limits, set-returning functions and WITH.
@NullMarked
package io.quorate.sql.exec.row;

import org.jspecify.annotations.NullMarked;
