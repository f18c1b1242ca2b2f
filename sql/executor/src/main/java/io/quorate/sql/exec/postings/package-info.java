/// Finds rows through inverted indexes.
///
/// [TermSearches] turns the conditions of a plan into a query over index keys. [PostingScan] evaluates that query in
/// primary key order, one window of row references after the other. A row's reference is its key without the table's
/// prefix.
@NullMarked
package io.quorate.sql.exec.postings;

import org.jspecify.annotations.NullMarked;
