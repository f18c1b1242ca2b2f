/// Binds and runs ALTER TABLE, and its forms for indexes, views and sequences. Each action of the
/// syntax has one [BoundAction], and [Alteration] runs those of a statement.
@NullMarked
package io.quorate.sql.ddl.alter;

import org.jspecify.annotations.NullMarked;
