/// The bank workload under faults, membership changes and recovery.
@NullMarked
package io.quorate.tests.sim.bank;

import org.jspecify.annotations.NullMarked;
