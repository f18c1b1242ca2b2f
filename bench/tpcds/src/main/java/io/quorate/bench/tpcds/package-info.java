/// The rows of TPC-DS, as files that COPY reads.
@NullMarked
package io.quorate.bench.tpcds;

import org.jspecify.annotations.NullMarked;
