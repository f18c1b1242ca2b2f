/// EXPLAIN in text and JSON, and the measurements of EXPLAIN ANALYZE ([Meter]).
@NullMarked
package io.quorate.sql.plan.explain;

import org.jspecify.annotations.NullMarked;
