/// Isolation levels and foreign keys under faults.
@NullMarked
package io.quorate.tests.sim.isolation;

import org.jspecify.annotations.NullMarked;
