/// The statement runner. Every statement that reads or writes passes the same steps: plan, lock tables, take a snapshot, check
/// the plan at it, execute, and after a conflict undo and retry.
@NullMarked
package io.quorate.sql.session.runner;

import org.jspecify.annotations.NullMarked;
