/// The locks that statements and functions take: those of queries and changes, LOCK TABLE and advisory locks.
@NullMarked
package io.quorate.sql.session.locking;

import org.jspecify.annotations.NullMarked;
