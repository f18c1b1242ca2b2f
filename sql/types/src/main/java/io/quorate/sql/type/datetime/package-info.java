/// Dates, times, intervals and time zones: values, parsing and printing.
@NullMarked
package io.quorate.sql.type.datetime;

import org.jspecify.annotations.NullMarked;
