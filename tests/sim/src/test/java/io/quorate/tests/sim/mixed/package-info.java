/// Random SQL workloads that mix features: long transactions, DDL, bulk loads, locks, outages and wrong clocks.
@NullMarked
package io.quorate.tests.sim.mixed;

import org.jspecify.annotations.NullMarked;
