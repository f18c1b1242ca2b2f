/// Safety and progress of SQL clients while a gray failure lasts.
@NullMarked
package io.quorate.tests.sim.progress;

import org.jspecify.annotations.NullMarked;
