/// Jobs: long work that is listed, can be cancelled, and runs as tasks on the nodes that hold its data.
///
/// A job's *coordinator* is the thread that calls [io.quorate.sql.internal.job.Jobs#run], so the job of a statement ends
/// with that statement. A task handles a bounded number of bytes. It runs at least once, and a task that was given up as
/// lost may still be running, even after its job has ended. Its writes must be harmless in both cases.
@NullMarked
package io.quorate.sql.internal.job;

import org.jspecify.annotations.NullMarked;
