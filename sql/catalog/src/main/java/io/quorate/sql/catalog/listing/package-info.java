/// Tables as the system tables list them, the default names of their indexes and constraints, and searches by name.
@NullMarked
package io.quorate.sql.catalog.listing;

import org.jspecify.annotations.NullMarked;
