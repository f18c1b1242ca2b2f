/// Distributed queries under faults, and the cancellation of statements.
@NullMarked
package io.quorate.tests.sim.stages;

import org.jspecify.annotations.NullMarked;
