/// Table and column statistics, as ANALYZE collects them and the optimizer reads them.
@NullMarked
package io.quorate.sql.catalog.statistics;

import org.jspecify.annotations.NullMarked;
