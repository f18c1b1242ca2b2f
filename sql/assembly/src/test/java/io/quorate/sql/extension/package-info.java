/// Tests of `hstore`, `pg_trgm` and `unaccent` beyond their scripts.
@NullMarked
package io.quorate.sql.extension;

import org.jspecify.annotations.NullMarked;
