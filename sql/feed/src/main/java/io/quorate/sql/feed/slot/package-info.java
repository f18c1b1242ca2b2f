/// Replication slots: cluster state that says how far a consumer has read the change log, and holds garbage collection there.
@NullMarked
package io.quorate.sql.feed.slot;

import org.jspecify.annotations.NullMarked;
