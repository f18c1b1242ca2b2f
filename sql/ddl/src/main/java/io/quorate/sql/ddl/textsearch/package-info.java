/// The statements that define text search configurations.
@NullMarked
package io.quorate.sql.ddl.textsearch;

import org.jspecify.annotations.NullMarked;
