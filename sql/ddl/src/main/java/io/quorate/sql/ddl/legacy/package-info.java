/// Partitions that share the storage of their table, as cluster versions 1 and 2 wrote them, and their conversion to tables.
/// Also the repair of column types that earlier releases derived, and of the data that their built-ins computed.
@NullMarked
package io.quorate.sql.ddl.legacy;

import org.jspecify.annotations.NullMarked;
