/// Placement, node health and the operator's commands.
@NullMarked
package io.quorate.tests.sim.nodes;

import org.jspecify.annotations.NullMarked;
