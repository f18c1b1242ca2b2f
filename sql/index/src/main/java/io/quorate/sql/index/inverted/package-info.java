/// Finds rows through inverted indexes.
///
/// [PostingScan] evaluates a query over index keys in primary key order,
/// one window of row references after the other. A row's reference is its key without the table's
/// prefix.
@NullMarked
package io.quorate.sql.index.inverted;

import org.jspecify.annotations.NullMarked;
