/// Rows by columns: what many rows go through at once is held in arrays of numbers, without an object for
/// each value.
@NullMarked
package io.quorate.sql.vector;

import org.jspecify.annotations.NullMarked;
