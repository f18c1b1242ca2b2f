/// Slow disks and bad links, injected from outside of real node processes.
@NullMarked
package io.quorate.tests.cluster.health;

import org.jspecify.annotations.NullMarked;
