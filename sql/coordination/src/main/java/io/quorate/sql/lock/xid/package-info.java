/// Transaction ids as SQL shows them, and which of them run at a snapshot.
@NullMarked
package io.quorate.sql.lock.xid;

import org.jspecify.annotations.NullMarked;
