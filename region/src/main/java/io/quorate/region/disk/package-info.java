/// Decides on which thread an engine reads its disk.
///
/// A read is *inline* if it runs on the thread that needs it, and so blocks that thread's carrier.
/// It is *handed over* if a platform thread of a pool runs it, while the caller is parked.
@NullMarked
package io.quorate.region.disk;

import org.jspecify.annotations.NullMarked;
