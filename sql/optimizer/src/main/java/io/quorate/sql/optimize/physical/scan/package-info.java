/// The physical operators that read a table or an index.
@NullMarked
package io.quorate.sql.optimize.physical.scan;

import org.jspecify.annotations.NullMarked;
