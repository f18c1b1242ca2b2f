/// The versions of PostgreSQL that a database can present itself as or compute the values of, and how they differ.
@NullMarked
package io.quorate.sql.catalog.dialect;

import org.jspecify.annotations.NullMarked;
