/// Views of Raft's messages and state, for the labs. No node uses them.
@NullMarked
package io.quorate.raftstore.internal.inspect;

import org.jspecify.annotations.NullMarked;
