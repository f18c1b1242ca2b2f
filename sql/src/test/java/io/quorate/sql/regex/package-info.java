/// Tests of regular expressions.
@NullMarked
package io.quorate.sql.regex;

import org.jspecify.annotations.NullMarked;
