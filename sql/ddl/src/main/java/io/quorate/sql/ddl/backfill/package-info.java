/// Fills new indexes and rewrites tables.
@NullMarked
package io.quorate.sql.ddl.backfill;

import org.jspecify.annotations.NullMarked;
