/// Tables as the system tables list them, and the default names of their indexes and constraints.
@NullMarked
package io.quorate.sql.catalog.listing;

import org.jspecify.annotations.NullMarked;
