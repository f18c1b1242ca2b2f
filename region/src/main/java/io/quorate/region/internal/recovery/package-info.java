/// Makes the regions of a new cluster from the stores that survived the loss of a majority.
/// `docs/internals/recovery.md` says why the result is consistent.
@NullMarked
package io.quorate.region.internal.recovery;

import org.jspecify.annotations.NullMarked;
