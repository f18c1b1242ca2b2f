/// Sessions that wait for each other: scripts with PostgreSQL's answers, and the lock service under faults.
@NullMarked
package io.quorate.tests.sim.locks;

import org.jspecify.annotations.NullMarked;
