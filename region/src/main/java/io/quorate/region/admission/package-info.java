/// Admission control for the writes that a store leads. Writers wait here, before the log, so that Raft's threads never do.
@NullMarked
package io.quorate.region.admission;

import org.jspecify.annotations.NullMarked;
