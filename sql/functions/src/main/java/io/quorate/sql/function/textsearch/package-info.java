/// The operators and functions of `tsvector` and `tsquery` that need no configuration.
@NullMarked
package io.quorate.sql.function.textsearch;

import org.jspecify.annotations.NullMarked;
