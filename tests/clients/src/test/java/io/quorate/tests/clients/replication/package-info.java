/// Logical replication to pgjdbc and PostgreSQL.
@NullMarked
package io.quorate.tests.clients.replication;

import org.jspecify.annotations.NullMarked;
