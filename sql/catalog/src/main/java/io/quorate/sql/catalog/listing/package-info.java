/// The default names of indexes and constraints, and searches by name.
@NullMarked
package io.quorate.sql.catalog.listing;

import org.jspecify.annotations.NullMarked;
