/// The collations of a database: the predefined ones, and lookups over those and the users'.
@NullMarked
package io.quorate.sql.catalog.collation;

import org.jspecify.annotations.NullMarked;
