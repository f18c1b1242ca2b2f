/// Forwarding runs a statement on the node that leads its keys, so that its reads and locks cost one
/// round trip together. There is one request: run these statements from this state, and commit if
/// asked. `Route` chooses it, [Forwarder] follows that choice, [RequestSender] sends it and learns
/// its outcome, and `DelegateRun`, in the parent package, serves it.
///
/// ## Terms
///
/// - The *gateway* has the client's session, and its transaction, the *root*.
/// - A *delegate* is a pooled session on the other node. It keeps only plans between requests.
/// - A *leaf* is a transaction of the delegate that reads and locks in the root's name. It starts
///   from a *seed* of the root's writes and locks, and ends in a *delta*, which the root *adopts* or
///   discards. A leaf never commits.
/// - A statement that is its *whole* transaction commits on the delegate instead. The gateway chooses
///   that transaction's start and the *receipt*, the key whose lock decides the commit. The delegate
///   stores its reply in the receipt, so the writes and the reply commit together or not at all. A
///   transaction without writes stores nothing, and runs again if its reply is lost.
/// - A request is *brief* or a *routine run*. A brief one has a time limit, a seed of only the latest
///   writes, and tables that are known beforehand. It is *returned* at any obstacle, also an error,
///   and the gateway runs the statement itself. A routine run is for DO, CALL, and statements whose
///   functions or triggers run statements. It has a complete seed, may use any table, may wait for
///   rows, and may fail with an error for the client.
/// - Only running a routine shows its keys. So it begins on the gateway under a *watch*. If another
///   node leads the keys of its first statements, they are undone and the routine *moves*.
///
/// | What is sent | Statements | Scope | Limit |
/// |---|---|---|---|
/// | A change that stands alone | One | Whole | Brief |
/// | A query, or a statement of a block | One | Leaf | Brief |
/// | A pipeline with one leader | Several | Leaf | Brief |
/// | A pipeline with scattered keys | One for each *sibling*, all at once on the gateway | Leaf | Brief |
/// | A routine | One | Whole or leaf | Routine run |
/// | A *part* of a procedure, between its COMMITs | One | Leaf | Routine run |
///
/// ## The invariant
///
/// A request takes effect at exactly one step: the root adopts its delta, or its receipt commits.
/// Until then the gateway can give it up and run the statements itself, with the same answers. Two
/// things escape earlier. Notices reach the client through polls, so a second run drops those that
/// the client already has. Sequence values are never undone, so a lost reply leaves a gap.
///
/// ## Waiting and cancelling
///
/// [DelegateCall] polls a request that takes more than 250 ms. A poll renews the lease of a routine
/// run, fetches its notices, or cancels the request. The gateway gives up after 2 s without a word,
/// and a routine run ends 4 s after its last poll. After a cancel the gateway still waits for the
/// reply, because that names the row locks to release. It then discards a leaf, but reports a commit.
/// A brief request that can leave no such locks needs none of this, and is an ordinary call with a
/// timeout of 2 s.
///
/// ## A lost reply
///
/// A client sends `CALL transfer()` outside a transaction block, and the delegate dies meanwhile.
///
/// 1. The call begins on the gateway. Its watch undoes that, and moves it ([Forwarder#runRoutine]).
/// 2. The gateway opens a receipt, and sends a whole routine run (`RequestSender.commitOnDelegate`).
/// 3. The delegate runs the procedure, puts its reply into the receipt, and commits
///    (`DelegateRun.commit`). It dies somewhere in this step.
/// 4. The connection breaks or the polls go unanswered. The reply is now [ForwardReply.Unknown].
/// 5. The gateway *resolves* the receipt at its region, after an election if need be. That aborts the
///    transaction unless it has committed, so a delegate that was only slow cannot commit later. A
///    cancel does not interrupt this. If the region cannot be reached for 15 s, the client gets 08007.
/// 6. If it had committed, the gateway reads the reply from the receipt, and the client gets its
///    result. The notices that no poll had fetched are lost if they exceed 32 KiB.
/// 7. If not, the call has had no effect, and begins again at step 1. After a second failure it stays
///    on the gateway ([RoutineRuns]).
///
/// A procedure that itself says COMMIT is never sent whole. The gateway runs each COMMIT, and sends the
/// work in between as parts ([ProcedureParts]). A part is a leaf, and a lost leaf needs no receipt: the
/// root has adopted nothing, so it has had no effect. The gateway still has the variables from before
/// the part, and runs the rest of that transaction itself. Earlier commits stand, and do not run again.
/// A CALL inside a transaction block is a leaf too. A routine that reaches a COMMIT only in a procedure
/// that it calls may be sent whole. It is returned at that COMMIT, with nothing committed.
///
/// The root cannot name the row locks of a lost leaf. If they carry its start, it can take them again
/// at once, and they may last until it ends. Otherwise they expire.
///
/// ## Rejected designs
///
/// - *Moving the session or the transaction to the leader.* The death of that node would end the
///   client's transaction, and each move of a leader would move all session state.
/// - *Letting the delegate run a procedure's COMMITs.* After a lost reply the gateway would have to
///   find the last commit and the variables at that point, so each commit would have to store them.
/// - *Sending a lost request again, and removing duplicates on the delegate.* Its memory of requests
///   dies with it. A receipt is as durable as the writes, and costs no further Raft round.
/// - *Sending plans.* Every operator would need a wire format. Text and values suffice within one
///   release, and nodes of different releases do not forward to each other.
/// - *Making every request a routine run.* Each would carry all writes of its transaction, and need a
///   second thread on the gateway.
@NullMarked
package io.quorate.sql.session.forward;

import org.jspecify.annotations.NullMarked;
