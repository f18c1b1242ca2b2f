/// The cursor over tokens, and the rules that need no other part of the grammar.
@NullMarked
package io.quorate.sql.parse.cursor;

import org.jspecify.annotations.NullMarked;
