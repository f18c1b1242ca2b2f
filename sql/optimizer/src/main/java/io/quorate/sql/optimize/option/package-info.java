/// The switches of the optimizer.
@NullMarked
package io.quorate.sql.optimize.option;

import org.jspecify.annotations.NullMarked;
