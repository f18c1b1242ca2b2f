package io.quorate.sql.session;

import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.exec.NestedTables;
import io.quorate.sql.session.body.BodyRules;
import io.quorate.sql.session.body.SessionBodies.Allowed;
import io.quorate.sql.session.forward.ForwardReply.ClientError;
import io.quorate.sql.session.forward.ForwardRequest;
import io.quorate.sql.session.forward.ForwardRequest.Call;
import io.quorate.sql.session.forward.ForwardRequest.InLeaf;
import io.quorate.sql.session.forward.ForwardWire;
import io.quorate.sql.session.forward.KeyLeaders;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.LeafTransactions;
import io.quorate.txn.internal.LeafTransactions.Leaf;
import io.quorate.txn.internal.LeafTransactions.Whole;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs one statement with its routines for as long as the gateway polls. It waits for locks as the
/// session would, and its notices and errors go to the client.
final class RoutineWork extends DelegateWork {
    /// The limit on the rows of a run in a leaf.
    private static final int ROW_BYTES_MAX = 4 << 20;

    private NestedTables nestedTables = NestedTables.NONE;
    private long nestedStatements;

    RoutineWork(
            Env env,
            LeafTransactions leaves,
            KeyLeaders leaders,
            Delegate delegate,
            ForwardRequest request,
            RunLease lease) {
        super(env, leaves, leaders, delegate, request, lease, ROW_BYTES_MAX);
    }

    @Override
    Leaf beginLeaf(InLeaf scope, TransactionOptions options) {
        Leaf leaf = leaves.beginCompleteLeaf(scope.seed(), options.lockTimeoutMillis());
        leaf.setWaitCheck(this::yieldUnreachedTables);
        return leaf;
    }

    /// Ends a run that waits for a row while another session wants a table that the run has not reached.
    /// The root has locked that table in advance, so if that session holds the row, there would be a
    /// deadlock that PostgreSQL does not have.
    private void yieldUnreachedTables() {
        if (Stream.concat(
                        plannedLocks().stream(),
                        request.calls().getFirst().nested().locks().stream())
                .anyMatch(lock -> transactions.locks().lacksContended(lock.tag(), lock.mode()))) {
            throw Restart.NEEDS_GATEWAY.mark(SchemaPin.schemaChanged());
        }
    }

    @Override
    Whole beginWhole(ForwardRequest.Whole scope, TransactionOptions options) {
        Whole whole = beginWithReceipt(scope, options, true);
        whole.setLockTimeout(options.lockTimeoutMillis());
        return whole;
    }

    @Override
    int leafBytesMax() {
        return ForwardWire.COMPLETE_LEAF_BYTES_MAX;
    }

    @Override
    Allowed allowedFor(Call call) {
        return Allowed.ALL;
    }

    @Override
    Runnable nestedStatementCheck() {
        return this::refuseEarly;
    }

    /// Ends the run as soon as it is certain to be refused. The search for triggers is linear, so it
    /// becomes ever rarer.
    private void refuseEarly() {
        requireSchemaOfRoot();
        refuseIf(
                leaf() == null
                        ? Long.bitCount(++nestedStatements) == 1
                                && transactions.deferred().hasTriggers()
                        : isLeafTooLarge() || !transactions.deferred().isEmpty());
    }

    @Override
    void noteNested(NestedTables used, Call call) {
        nestedTables = used;
    }

    @Override
    NestedTables nestedTables() {
        return nestedTables;
    }

    @Override
    boolean hasLeftSessionState(boolean hasMessages) {
        return parts.cursors().hasDeclared();
    }

    /// A run follows them as any session does, unless its root keeps a snapshot. A root checks the
    /// relations afterwards.
    @Override
    boolean followsSchemaChanges() {
        return request.scope() instanceof ForwardRequest.Whole
                || transactions.active().isolation() == Isolation.READ_COMMITTED;
    }

    @Override
    @Nullable ClientError forClient(QuorateException error) {
        if ((leaf() == null && whole() == null) || lacksSchemaOfRoot()) {
            return null;
        }
        QuorateException visible = parts.runner().errors().visible(error);
        // A statement that is its whole transaction can run again after a conflict.
        boolean runsAgain =
                !BodyRules.mayHandle(visible, transactions)
                        || BodyRules.mayComeFromDelegate(visible)
                        || (whole() != null && visible.code() == ErrorCode.SERIALIZATION_FAILURE);
        if (runsAgain) {
            return null;
        }
        // The gateway cannot settle for a whole transaction, so an unsettled error stays here.
        QuorateException settled = transactions.settlement().settled(visible);
        return transactions.settlement().hasDependencies() ? null : ClientError.of(settled);
    }

    @Override
    boolean isLikelyAgain(QuorateException error) {
        return BodyRules.mayComeFromDelegate(error);
    }

    /// A run has one statement.
    @Override
    boolean isFull() {
        return true;
    }
}
