/// Alters domains and other user-defined types.
@NullMarked
package io.quorate.sql.ddl.type;

import org.jspecify.annotations.NullMarked;
