/// How many round trips between nodes statements wait for.
@NullMarked
package io.quorate.tests.sim.locality;

import org.jspecify.annotations.NullMarked;
