/// ANALYZE, on request and in the background, and the counters of the use of tables and indexes.
@NullMarked
package io.quorate.sql.statistics;

import org.jspecify.annotations.NullMarked;
