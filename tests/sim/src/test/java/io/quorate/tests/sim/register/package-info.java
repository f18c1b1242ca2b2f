/// Linearizable registers over one Raft group, under faults.
@NullMarked
package io.quorate.tests.sim.register;

import org.jspecify.annotations.NullMarked;
