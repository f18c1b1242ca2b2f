/// Statistics of executed statements, for `pg_stat_statements`, the latency metrics and the slow-statement log.
/// Nothing here keeps or logs a literal, a parameter value or a comment.
@NullMarked
package io.quorate.sql.monitor;

import org.jspecify.annotations.NullMarked;
