package io.quorate.sql.session.transaction;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.HeldOutput;
import io.quorate.sql.api.Pipeline;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.route.CountBasis;
import io.quorate.txn.api.TxnFaults;
import io.quorate.txn.internal.Transaction;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Decides which statements of a session may lock pending versions, and keeps what they compute from
/// those inside the transaction until they are committed. To *settle* is to wait for that.
///
/// Invariant: while the transaction has a dependency, nothing leaves it but a tag that is also true
/// of durable versions.
///
/// | What leaves | Passes | Rule |
/// |---|---|---|
/// | Rows | [#beforeRow] | Held |
/// | A tag | [#beforeTag] | Held, unless its count is durable and not zero |
/// | An error | [#settled] | Settles |
/// | A notice, an effect outside the transaction, or a utility statement | [#beforeEffect] | Settles |
/// | A forwarded statement, or its reply | The seed or delta | The dependencies go with it |
///
/// [Held output][HeldOutput] is settled before the client sends it, or by the commit for free. If that
/// fails, the error takes the place of all replies from there on, and the client assumes that their
/// statements were skipped. So output is never held past the end of its transaction, a savepoint
/// command, or a message whose effect a rollback would not undo.
public final class Settlement {
    /// Which of a client's statements may lock pending versions. One that would settle at its end
    /// gains nothing, since it would wait while it holds the row, and could fail with 40001.
    public enum Acceptance {
        NONE,
        /// The client waits for the answer, so only a statement whose tag can go at once may.
        BY_TAG,
        /// The transaction commits before the client gets an answer.
        ALL
    }

    private final ActiveTransaction active;
    private final TransactionBlock block;
    private final TxnFaults faults;
    private final LongAdder waits;
    private final boolean isInternal;

    private Pipeline pipeline = Pipeline.NONE;

    /// Null if the client cannot hold output, which then settles at once.
    private @Nullable HeldOutput output;

    /// The session's transaction. One that is rolled back stays until its error is settled.
    private @Nullable Transaction transaction;

    private boolean isHolding;

    /// See [#exposures].
    private long exposures;

    // Of the client's statement.
    private Acceptance acceptance = Acceptance.NONE;
    private boolean mayReachCommit;
    private boolean isTagDurable;
    private boolean mayCarryValue;

    /// Why settling has failed. It replaces the statement's error.
    private @Nullable QuorateException failure;

    /// @param waits counts how often the session has to wait
    /// @param isInternal whether the session is a node's own, which accepts no pending version
    Settlement(
            ActiveTransaction active,
            TransactionBlock block,
            TxnFaults faults,
            LongAdder waits,
            boolean isInternal) {
        this.active = active;
        this.block = block;
        this.faults = faults;
        this.waits = waits;
        this.isInternal = isInternal;
    }

    public void setPipeline(Pipeline following) {
        pipeline = following;
    }

    public void holdOutputIn(HeldOutput client) {
        output = client;
    }

    // Accepting.

    /// Begins a client's statement. BY_TAG becomes ALL if the client has already sent the commit.
    public void beginStatement(Acceptance allowed) {
        stopAccepting();
        acceptance = isInternal ? Acceptance.NONE : allowed;
        mayReachCommit = acceptance == Acceptance.BY_TAG;
        isTagDurable = false;
        mayCarryValue = false;
        failure = null;
    }

    /// Makes the rest of the client's statement wait for durable versions.
    public void stopAccepting() {
        acceptance = Acceptance.NONE;
        mayReachCommit = false;
        if (transaction != null) {
            transaction.acceptPendingVersions(false);
        }
    }

    /// Returns what the client's statement may accept, also on another node.
    public Acceptance acceptance() {
        if (mayReachCommit) {
            mayReachCommit = false;
            acceptance = pipeline.reachesCommit() ? Acceptance.ALL : acceptance;
        }
        return acceptance;
    }

    /// Decides for a plan that is about to run, as the client's statement or inside it.
    public void admit(CompiledPlan plan, Transaction running) {
        if (plan.physical().writes()) {
            boolean mayAnswerAtOnce =
                    plan.countBasis() != CountBasis.LOCKED_VALUES && !block.isInRoutine();
            running.acceptPendingVersions(
                    (acceptance != Acceptance.NONE && mayAnswerAtOnce)
                            || acceptance() == Acceptance.ALL);
        }
    }

    // Output.

    /// Precedes each row for the client.
    public void beforeRow() {
        if (hasDependencies() && faults.keeps(TxnFaults.Rule.ROWS_SETTLE)) {
            hold();
        }
        exposures += isHolding ? 0 : 1;
    }

    /// Notes how many rows the client's statement has changed.
    ///
    /// @param isDurable whether it would count as many without the pending versions
    public void noteCount(long rows, boolean isDurable) {
        // Clients act on "no row" without a commit, so their own locks must confirm it.
        isTagDurable = rows == 0 ? !faults.keeps(TxnFaults.Rule.EMPTY_COUNT_SETTLES) : isDurable;
    }

    /// Holds the tag of the client's statement, which may pass a pending value through a parameter.
    /// A count by a key from there would reveal that value.
    public void noteCarriedValue() {
        mayCarryValue = true;
    }

    /// Precedes the tag of a statement that has run a plan or a routine.
    public void beforeTag(boolean returnsRows) {
        boolean waitsForVersions =
                returnsRows
                        ? faults.keeps(TxnFaults.Rule.ROWS_SETTLE)
                        : !isTagDurable || mayCarryValue;
        if (waitsForVersions && hasDependencies()) {
            hold();
        }
    }

    private void hold() {
        if (output == null) {
            settle();
        } else if (!isHolding) {
            isHolding = true;
            output.hold();
        }
    }

    /// Settles if output is held.
    public void settleOutput() {
        if (isHolding) {
            settle();
        }
    }

    /// Settles before something that no rollback undoes.
    public void beforeEffect() {
        settle();
        exposures++;
    }

    /// Returns the error that the client may see in place of this one.
    public QuorateException settled(QuorateException error) {
        if (error.code() == ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN) {
            // It names no value, and no other error may claim that nothing has committed.
            return error;
        }
        if (error.code() == ErrorCode.IN_FAILED_SQL_TRANSACTION && !isHolding) {
            return error;
        }
        if (failure != null && hasDependencies()) {
            return failure;
        }
        try {
            settle();
            return error;
        } catch (QuorateException replacement) {
            return replacement;
        }
    }

    /// Waits for all dependencies, and releases the held output.
    private void settle() {
        if (transaction != null && transaction.hasDependencies()) {
            waits.increment();
            try {
                transaction.settle();
            } catch (QuorateException error) {
                failure = error;
                throw error;
            }
        }
        releaseOutput();
    }

    private void releaseOutput() {
        if (isHolding && output != null) {
            isHolding = false;
            exposures++;
            output.release();
        }
    }

    /// Drops the output that is still held, when an error or another run takes its place.
    public void discardOutput() {
        if (isHolding && output != null) {
            isHolding = false;
            output.discard();
        }
    }

    /// Counts the rows, notices, effects and commits that the session can no longer take back. A
    /// statement may run again only while this stays the same.
    public long exposures() {
        return exposures;
    }

    // The transaction.

    public boolean hasDependencies() {
        return transaction != null && transaction.hasDependencies();
    }

    public boolean hasLostDependency() {
        return transaction != null && transaction.hasLostDependency();
    }

    void begin(Transaction begun) {
        forgetTransaction();
        transaction = begun;
    }

    /// Notes that the transaction has committed, on this node or on another.
    void noteCommitted() {
        transaction = null;
        releaseOutput();
        exposures++;
    }

    /// Forgets the transaction if it has ended. Call it when no error of it is left to settle.
    public void forgetEnded() {
        failure = null;
        if (!active.hasSnapshot()) {
            forgetTransaction();
        }
    }

    private void forgetTransaction() {
        Check.that(!isHolding, "output is not held past the end of its transaction");
        transaction = null;
        failure = null;
    }
}
