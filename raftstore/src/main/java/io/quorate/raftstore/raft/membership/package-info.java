/// The members of a group, and the changes to them that log entries carry.
@NullMarked
package io.quorate.raftstore.raft.membership;

import org.jspecify.annotations.NullMarked;
