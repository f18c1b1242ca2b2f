/// The text search objects of a database, by oid and by name.
@NullMarked
package io.quorate.sql.textsearch.catalog;

import org.jspecify.annotations.NullMarked;
