/// The messages between replicas, and the log entries and snapshots that they carry.
@NullMarked
package io.quorate.raftstore.raft.message;

import org.jspecify.annotations.NullMarked;
