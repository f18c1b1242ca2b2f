/// Plans `ORDER BY distance LIMIT n` with vector indexes. Only [ApproximateLimit] asks for an approximate order, so no operator that
/// relies on its input's order gets one.
@NullMarked
package io.quorate.sql.optimize.physical.nearest;

import org.jspecify.annotations.NullMarked;
