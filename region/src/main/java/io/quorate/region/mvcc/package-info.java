/// Reads of versions and locks: point reads, scans, conflict checks, exports and the search for garbage.
///
/// Pessimistic locks are mostly not in the engine: see [HeldLocks].
@NullMarked
package io.quorate.region.mvcc;

import org.jspecify.annotations.NullMarked;
