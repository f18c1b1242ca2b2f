/// Schema changes, row locks and sequences through several gateways of a simulated cluster.
@NullMarked
package io.quorate.tests.sim.schema;

import org.jspecify.annotations.NullMarked;
