/// The kinds of object and of table that statements name.
@NullMarked
package io.quorate.sql.parse.ast.kind;

import org.jspecify.annotations.NullMarked;
