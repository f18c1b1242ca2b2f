/// Plans searches of vector indexes. They deliver an *approximate* order: all rows come, but a few
/// *late* ones follow farther rows. So only an operator that keeps just one page of the rows may ask
/// for such an order, and it sorts that page.
@NullMarked
package io.quorate.sql.optimize.physical.nearest;

import org.jspecify.annotations.NullMarked;
