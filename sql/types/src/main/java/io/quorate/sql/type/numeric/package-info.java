/// Numeric values and their arithmetic, and the text forms of all numbers.
@NullMarked
package io.quorate.sql.type.numeric;

import org.jspecify.annotations.NullMarked;
