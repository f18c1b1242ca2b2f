/// When a replica's log is truncated: behind what its state machine holds durably and its peers still need.
@NullMarked
package io.quorate.raftstore.compaction;

import org.jspecify.annotations.NullMarked;
