/// The values of the extension `ltree`: paths of labels, and the two kinds of queries over them.
@NullMarked
package io.quorate.sql.type.ltree;

import org.jspecify.annotations.NullMarked;
