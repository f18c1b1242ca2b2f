/// The change feed and its slots beside concurrent writers.
@NullMarked
package io.quorate.tests.sim.feed;

import org.jspecify.annotations.NullMarked;
