/// Functions of arrays, assignment to subscripts, and set-returning functions.
@NullMarked
package io.quorate.sql.function.array;

import org.jspecify.annotations.NullMarked;
