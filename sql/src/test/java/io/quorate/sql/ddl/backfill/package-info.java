/// Parts of schema changes by themselves.
@NullMarked
package io.quorate.sql.ddl.backfill;

import org.jspecify.annotations.NullMarked;
