/// The TPC-C-like workload of `tools` on simulated nodes of a fixed capacity, to see how throughput grows with the cluster.
@NullMarked
package io.quorate.tests.sim.scale;

import org.jspecify.annotations.NullMarked;
