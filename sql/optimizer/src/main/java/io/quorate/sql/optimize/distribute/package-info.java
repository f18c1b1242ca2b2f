/// Moves parts of a physical plan off the gateway: to the regions of a table, or to stages on all nodes.
@NullMarked
package io.quorate.sql.optimize.distribute;

import org.jspecify.annotations.NullMarked;
