/// Functions and operators of text and bytea, LIKE, and the formatting functions.
@NullMarked
package io.quorate.sql.function.text;

import org.jspecify.annotations.NullMarked;
