/// The levels of settings, and the logging of statements.
@NullMarked
package io.quorate.tests.sim.settings;

import org.jspecify.annotations.NullMarked;
