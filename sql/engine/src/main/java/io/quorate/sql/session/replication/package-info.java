/// A session's use of replication slots: by the commands of the replication protocol, and by SQL functions.
@NullMarked
package io.quorate.sql.session.replication;

import org.jspecify.annotations.NullMarked;
