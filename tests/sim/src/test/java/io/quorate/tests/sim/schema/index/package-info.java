/// Index builds, inverted indexes and exclusion constraints beside concurrent writers.
@NullMarked
package io.quorate.tests.sim.schema.index;

import org.jspecify.annotations.NullMarked;
