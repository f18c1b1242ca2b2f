/// Bulk loads under key prefixes that no committed schema knows: COPY into a new table, index builds and table rewrites.
///
/// [TableLoad] turns rows into keys in ascending order, sorting only what does not come so. [PageWriter] commits them in
/// pages, outside the transaction that changes the schema. Nobody else sees them before that transaction commits; if it
/// never does, garbage collection finds the prefix unused and deletes it.
@NullMarked
package io.quorate.sql.exec.load;

import org.jspecify.annotations.NullMarked;
