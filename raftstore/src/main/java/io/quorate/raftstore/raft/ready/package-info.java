/// The output of the Raft core: a [Ready] lists what the driver must persist, send and apply.
@NullMarked
package io.quorate.raftstore.raft.ready;

import org.jspecify.annotations.NullMarked;
