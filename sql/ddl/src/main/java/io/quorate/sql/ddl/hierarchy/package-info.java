/// Schema changes of tables that have parents or children: partitions and INHERITS. Each table is changed by the code for a
/// single one; this package decides which tables a statement reaches, and keeps children like their parents.
@NullMarked
package io.quorate.sql.ddl.hierarchy;

import org.jspecify.annotations.NullMarked;
