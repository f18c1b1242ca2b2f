/// Plans searches of vector indexes. They deliver an *approximate* order: the rows are sorted, but
/// some may be missing. So only an operator that wants just the first rows may ask for one.
@NullMarked
package io.quorate.sql.optimize.physical.nearest;

import org.jspecify.annotations.NullMarked;
