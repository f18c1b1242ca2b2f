/// The values of sequences, in one order across all nodes.
///
/// A sequence in use has one owner, named in its stored [Counter]. The owner serves values from memory
/// and logs ahead; other nodes ask it for each value. It releases the sequence with its exact position
/// when it is idle, for `setval`, or when another node draws most values. An owner that does not answer
/// is replaced, which skips what it had logged ahead.
///
/// Uniqueness rests on the stored counter alone: no value is served before it is logged. Order, and so
/// the effect of `setval`, also rests on a short lease in monotonic time ([Allocator]).
@NullMarked
package io.quorate.sql.sequence;

import org.jspecify.annotations.NullMarked;
