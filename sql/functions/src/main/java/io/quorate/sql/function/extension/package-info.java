/// The functions of the extensions `hstore`, `ltree`, `pg_trgm`, `unaccent` and `vector`.
@NullMarked
package io.quorate.sql.function.extension;

import org.jspecify.annotations.NullMarked;
