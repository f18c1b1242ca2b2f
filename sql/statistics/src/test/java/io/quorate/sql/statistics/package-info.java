/// ANALYZE, on request and in the background.
@NullMarked
package io.quorate.sql.statistics;

import org.jspecify.annotations.NullMarked;
