/// Functions about the session, the catalog, enums, identifiers and type modifiers.
@NullMarked
package io.quorate.sql.function.system;

import org.jspecify.annotations.NullMarked;
