/// Makes placement split, move and merge the slices of a co-location group during a simulation, and observes the result.
@NullMarked
package io.quorate.tests.sim.slices;

import org.jspecify.annotations.NullMarked;
