/// Operators that group equal rows: aggregation, DISTINCT and set operations.
@NullMarked
package io.quorate.sql.exec.aggregate;

import org.jspecify.annotations.NullMarked;
