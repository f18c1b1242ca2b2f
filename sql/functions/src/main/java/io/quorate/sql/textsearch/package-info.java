/// Turns text into lexemes: dictionaries, configurations, and the vectors and queries that are made with them.
@NullMarked
package io.quorate.sql.textsearch;

import org.jspecify.annotations.NullMarked;
