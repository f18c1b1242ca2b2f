/// Resolves the relations and types that DDL statements name, and chooses names and ids for new objects.
@NullMarked
package io.quorate.sql.ddl.resolve;

import org.jspecify.annotations.NullMarked;
