/// Estimates of selectivity and of distinct values, from the histograms that ANALYZE stores.
@NullMarked
package io.quorate.sql.optimize.statistics;

import org.jspecify.annotations.NullMarked;
