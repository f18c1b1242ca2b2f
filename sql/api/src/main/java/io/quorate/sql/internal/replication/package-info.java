/// What the wire protocol needs of a session for PostgreSQL's streaming replication protocol.
@NullMarked
package io.quorate.sql.internal.replication;

import org.jspecify.annotations.NullMarked;
