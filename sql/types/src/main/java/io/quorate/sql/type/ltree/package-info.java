/// The values of the extension `ltree`: paths of labels, and the two kinds of queries over them.
/// The type `query_int` of `intarray` has the grammar of one of those.
@NullMarked
package io.quorate.sql.type.ltree;

import org.jspecify.annotations.NullMarked;
