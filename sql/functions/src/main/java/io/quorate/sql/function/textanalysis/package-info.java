/// The text search functions that take a configuration, a dictionary or a parser.
@NullMarked
package io.quorate.sql.function.textanalysis;

import org.jspecify.annotations.NullMarked;
