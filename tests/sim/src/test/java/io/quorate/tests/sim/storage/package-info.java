/// The conversion of stored rows after an upgrade.
@NullMarked
package io.quorate.tests.sim.storage;

import org.jspecify.annotations.NullMarked;
