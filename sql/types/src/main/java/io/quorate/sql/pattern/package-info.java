/// The patterns of `to_char`, `to_date`, `to_timestamp` and `to_number`: dates and numbers written
/// and read by a picture such as `YYYY-MM-DD` or `FM999,990.00`.
///
/// Each half has a class that takes the picture apart ([DatePattern], [NumberPattern]), one that
/// writes by it and one that reads by it.
@NullMarked
package io.quorate.sql.pattern;

import org.jspecify.annotations.NullMarked;
