/// Backups and restores of simulated clusters, with their files in a real directory.
@NullMarked
package io.quorate.tests.sim.backup;

import org.jspecify.annotations.NullMarked;
