/// Makes large statements wait for each other, so that together they fit into the node's memory.
///
/// A transaction that uses more than a little memory needs a *claim*, which is a number of bytes of
/// the node's *budget*. [SessionClaim] counts what a session uses, and asks the [MemoryQueue] for a
/// claim. [StatementSizes] remembers what each statement has needed, so that its next run waits
/// before it begins.
///
/// ## Rejected designs
///
/// - *Waiting while a pool is nearly full.* Hundreds of statements can begin while it is empty.
/// - *A fixed number of running statements.* Small statements would wait behind long ones, and a
///   slow network or disk would limit the throughput of an idle node.
/// - *Letting every holder of a lock pass.* A large write takes its locks before it grows.
@NullMarked
package io.quorate.sql.session.overload;

import org.jspecify.annotations.NullMarked;
