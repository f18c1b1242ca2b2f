/// The dependency graph of a database: the references of its objects, resolved and followed in both directions.
@NullMarked
package io.quorate.sql.catalog.dependency;

import org.jspecify.annotations.NullMarked;
