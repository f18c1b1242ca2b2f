/// Functions, operators and aggregates of ranges and multiranges.
@NullMarked
package io.quorate.sql.function.range;

import org.jspecify.annotations.NullMarked;
