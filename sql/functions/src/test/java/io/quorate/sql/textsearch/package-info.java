/// Tests of the parser and the dictionaries that need no PostgreSQL.
@NullMarked
package io.quorate.sql.textsearch;

import org.jspecify.annotations.NullMarked;
