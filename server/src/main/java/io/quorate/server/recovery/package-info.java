/// `quorate recover`: makes a cluster of one node from the data directories that survived the loss of a majority.
/// `docs/internals/recovery.md` describes the steps.
@NullMarked
package io.quorate.server.recovery;

import org.jspecify.annotations.NullMarked;
