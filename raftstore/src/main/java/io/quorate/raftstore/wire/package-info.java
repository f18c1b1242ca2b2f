/// What stores send each other, and its bytes. See `docs/internals/rpc.md`.
@NullMarked
package io.quorate.raftstore.wire;

import org.jspecify.annotations.NullMarked;
