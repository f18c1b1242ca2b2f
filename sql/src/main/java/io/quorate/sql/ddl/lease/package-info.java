/// A node's leases on schema versions, and the pins that writers hold on them.
@NullMarked
package io.quorate.sql.ddl.lease;

import org.jspecify.annotations.NullMarked;
