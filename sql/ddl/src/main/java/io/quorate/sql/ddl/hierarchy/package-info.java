/// Schema changes of tables that have parents or children: partitions and INHERITS. This package
/// links and unlinks them, and keeps children like their parents.
@NullMarked
package io.quorate.sql.ddl.hierarchy;

import org.jspecify.annotations.NullMarked;
