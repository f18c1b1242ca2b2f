/// Guards the comparisons of `ctid` and `xmin` with values that an application has saved. The *origin* of a value is the
/// system column that it was computed from.
@NullMarked
package io.quorate.sql.bind.version;

import org.jspecify.annotations.NullMarked;
