/// A node's leases on schema versions, and the table versions that writers commit under.
@NullMarked
package io.quorate.sql.ddl.lease;

import org.jspecify.annotations.NullMarked;
