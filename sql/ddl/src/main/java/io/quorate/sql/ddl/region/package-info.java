/// Statements that split and move a table's regions.
@NullMarked
package io.quorate.sql.ddl.region;

import org.jspecify.annotations.NullMarked;
