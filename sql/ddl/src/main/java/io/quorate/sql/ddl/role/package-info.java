/// Roles, ownership and privileges.
@NullMarked
package io.quorate.sql.ddl.role;

import org.jspecify.annotations.NullMarked;
