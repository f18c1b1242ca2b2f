/// Partitions that share the storage of their table, as cluster versions 1 and 2 write them: their conversion to tables,
/// and the DDL that they need until then. Also the repair of column types that earlier releases derived.
@NullMarked
package io.quorate.sql.ddl.legacy;

import org.jspecify.annotations.NullMarked;
