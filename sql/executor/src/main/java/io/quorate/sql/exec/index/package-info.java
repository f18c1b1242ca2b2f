/// Keeps the secondary indexes of a table in step with the rows that a statement writes.
@NullMarked
package io.quorate.sql.exec.index;

import org.jspecify.annotations.NullMarked;
