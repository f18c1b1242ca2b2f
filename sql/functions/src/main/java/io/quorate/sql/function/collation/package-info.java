/// The functions that compute with an ICU locale. Only the binder calls them; they have no rows in `pg_proc`.
@NullMarked
package io.quorate.sql.function.collation;

import org.jspecify.annotations.NullMarked;
