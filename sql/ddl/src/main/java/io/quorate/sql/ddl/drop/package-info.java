/// Drops objects and parts of objects with their dependents, along the dependency graph.
@NullMarked
package io.quorate.sql.ddl.drop;

import org.jspecify.annotations.NullMarked;
