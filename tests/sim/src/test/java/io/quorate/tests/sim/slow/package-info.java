/// How long clients wait while a cluster is slow or loses its leading node.
@NullMarked
package io.quorate.tests.sim.slow;

import org.jspecify.annotations.NullMarked;
