/// Regular expressions, SIMILAR TO and the pattern-matching operators.
@NullMarked
package io.quorate.sql.function.regex;

import org.jspecify.annotations.NullMarked;
