/// The transaction of a session: its block, snapshot, savepoints and undo, and what keeps its statements consistent with
/// concurrent schema changes.
@NullMarked
package io.quorate.sql.session.transaction;

import org.jspecify.annotations.NullMarked;
