/// Keeps deleted data out of the way of reads.
///
/// A deleted row stays as versions until it is collected, and then as the engine's tombstones until those are compacted;
/// so does every removed lock. A scan that steps over many of them notes the span in its replica's [DeadSpans], later
/// scans jump it ([SkippingCursor]), and a write into a span cuts it. Nothing here is stored or replicated.
@NullMarked
package io.quorate.region.skip;

import org.jspecify.annotations.NullMarked;
