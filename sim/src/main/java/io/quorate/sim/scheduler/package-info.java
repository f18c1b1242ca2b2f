/// Runs the simulated threads one at a time, advances virtual time and traces the run.
@NullMarked
package io.quorate.sim.scheduler;

import org.jspecify.annotations.NullMarked;
