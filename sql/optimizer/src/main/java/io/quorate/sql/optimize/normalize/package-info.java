/// Rewrites of the bound algebra that PostgreSQL's semantics ask for, before any cost-based choice: when
/// volatile functions run, which constants are computed and which errors never arise.
@NullMarked
package io.quorate.sql.optimize.normalize;

import org.jspecify.annotations.NullMarked;
