/// Sorts the values of parameters into the few classes that need plans of their own.
@NullMarked
package io.quorate.sql.optimize.variant;

import org.jspecify.annotations.NullMarked;
