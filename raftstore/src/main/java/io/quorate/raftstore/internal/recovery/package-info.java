/// Reads the log of a node that is not running, for the recovery of a cluster that lost its majority.
@NullMarked
package io.quorate.raftstore.internal.recovery;

import org.jspecify.annotations.NullMarked;
