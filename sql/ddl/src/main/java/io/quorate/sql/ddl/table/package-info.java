/// Creates and alters tables: columns, constraints, indexes, sequences and partitions.
@NullMarked
package io.quorate.sql.ddl.table;

import org.jspecify.annotations.NullMarked;
