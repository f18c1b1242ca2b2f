/// The recorded session scripts, on real nodes under several topologies.
@NullMarked
package io.quorate.tests.sqllogic.scripts;

import org.jspecify.annotations.NullMarked;
