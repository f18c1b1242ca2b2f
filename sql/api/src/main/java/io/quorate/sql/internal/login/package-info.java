/// The login path that SQL clients, replication clients and the console share, and the host rules
/// that it applies.
@NullMarked
package io.quorate.sql.internal.login;

import org.jspecify.annotations.NullMarked;
