/// Reads and writes the catalog's rows in the key space.
@NullMarked
package io.quorate.sql.catalog.store;

import org.jspecify.annotations.NullMarked;
