/// Functions and operators of numbers, money and bit strings.
@NullMarked
package io.quorate.sql.function.math;

import org.jspecify.annotations.NullMarked;
