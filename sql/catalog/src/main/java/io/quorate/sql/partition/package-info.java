/// Finds partitions by the values of their keys: the one that takes a row, and those that a condition can match.
@NullMarked
package io.quorate.sql.partition;

import org.jspecify.annotations.NullMarked;
