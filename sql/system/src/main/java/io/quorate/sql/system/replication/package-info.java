/// The catalogs and views of logical replication.
@NullMarked
package io.quorate.sql.system.replication;

import org.jspecify.annotations.NullMarked;
