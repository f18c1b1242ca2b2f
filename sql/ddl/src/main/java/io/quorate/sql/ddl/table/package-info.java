/// Builds the parts of tables for CREATE and ALTER: columns, constraints, indexes and sequences.
@NullMarked
package io.quorate.sql.ddl.table;

import org.jspecify.annotations.NullMarked;
