/// The threads of a store, and the [Replica] that connects a group's core to them. [io.quorate.raftstore] follows a
/// proposal through them.
@NullMarked
package io.quorate.raftstore.driver;

import org.jspecify.annotations.NullMarked;
