/// Replaces a table that has partitions or inheritors with those of them that a statement may need, before it is optimized.
@NullMarked
package io.quorate.sql.optimize.tree;

import org.jspecify.annotations.NullMarked;
