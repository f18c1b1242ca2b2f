/// How a descriptor names other objects: references, and the syntax of bound SQL. Nothing here needs a schema.
@NullMarked
package io.quorate.sql.catalog.reference;

import org.jspecify.annotations.NullMarked;
