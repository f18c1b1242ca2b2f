/// Functions and operators of dates, times and intervals.
@NullMarked
package io.quorate.sql.function.datetime;

import org.jspecify.annotations.NullMarked;
