/// Hash, nested-loop, lookup and lateral joins.
@NullMarked
package io.quorate.sql.exec.join;

import org.jspecify.annotations.NullMarked;
