/// CREATE and ALTER COLLATION, and the collations of columns and indexes.
@NullMarked
package io.quorate.sql.ddl.collation;

import org.jspecify.annotations.NullMarked;
