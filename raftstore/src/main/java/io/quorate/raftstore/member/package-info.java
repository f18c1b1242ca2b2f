/// A replica's part in membership changes: applying them, telling removed nodes, and noticing nodes that lost their
/// replica or were just added.
@NullMarked
package io.quorate.raftstore.member;

import org.jspecify.annotations.NullMarked;
