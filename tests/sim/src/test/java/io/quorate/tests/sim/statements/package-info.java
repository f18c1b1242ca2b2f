/// Snapshots, row locks and retries of statements on several gateways.
@NullMarked
package io.quorate.tests.sim.statements;

import org.jspecify.annotations.NullMarked;
