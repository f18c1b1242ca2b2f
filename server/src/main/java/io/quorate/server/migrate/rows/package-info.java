/// Compares the rows of two tables, and tracks the keys that change between comparisons.
@NullMarked
package io.quorate.server.migrate.rows;

import org.jspecify.annotations.NullMarked;
