/// The views of pg_catalog, by family.
@NullMarked
package io.quorate.sql.system.pgcatalog;

import org.jspecify.annotations.NullMarked;
