package io.quorate.sql.session;

import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.exec.NestedTables;
import io.quorate.sql.session.body.SessionBodies.Allowed;
import io.quorate.sql.session.forward.ForwardReply.ClientError;
import io.quorate.sql.session.forward.ForwardRequest;
import io.quorate.sql.session.forward.ForwardRequest.Call;
import io.quorate.sql.session.forward.ForwardRequest.InLeaf;
import io.quorate.sql.session.forward.KeyLeaders;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.LeafTransactions;
import io.quorate.txn.internal.LeafTransactions.Leaf;
import io.quorate.txn.internal.LeafTransactions.Whole;
import org.jspecify.annotations.Nullable;

/// Runs a request of short statements within fixed limits. After any error, notice or unexpected
/// table, the gateway runs the statement again by itself.
final class BriefWork extends DelegateWork {
    /// The limit on the rows of all statements of a leaf, and again on their writes.
    private static final int BYTES_MAX = 1 << 20;

    BriefWork(
            Env env,
            LeafTransactions leaves,
            KeyLeaders leaders,
            Delegate delegate,
            ForwardRequest request,
            RunLease lease) {
        super(env, leaves, leaders, delegate, request, lease, BYTES_MAX);
    }

    @Override
    Leaf beginLeaf(InLeaf scope, TransactionOptions options) {
        return leaves.beginLeaf(scope.seed(), options.lockTimeoutMillis());
    }

    @Override
    Whole beginWhole(ForwardRequest.Whole scope, TransactionOptions options) {
        return beginWithReceipt(
                scope, options, request.calls().getFirst().nested().ranStatements());
    }

    @Override
    int leafBytesMax() {
        return BYTES_MAX;
    }

    /// Siblings share one snapshot, but each statement of a routine needs its own.
    @Override
    Allowed allowedFor(Call call) {
        return call.nested().ranStatements() && !hasSiblings()
                ? Allowed.STATEMENTS
                : Allowed.EXPRESSIONS;
    }

    @Override
    @Nullable Runnable nestedStatementCheck() {
        return null;
    }

    /// The root of a leaf has locked, pinned and seeded just the tables that it expected.
    @Override
    void noteNested(NestedTables used, Call call) {
        refuseIf(leaf() != null && !used.equals(call.nested()));
    }

    @Override
    NestedTables nestedTables() {
        return NestedTables.NONE;
    }

    @Override
    boolean hasLeftSessionState(boolean hasMessages) {
        return hasMessages;
    }

    @Override
    boolean followsSchemaChanges() {
        return false;
    }

    @Override
    @Nullable ClientError forClient(QuorateException error) {
        return null;
    }

    @Override
    boolean isLikelyAgain(QuorateException error) {
        return error.code() == ErrorCode.QUERY_CANCELED;
    }

    @Override
    boolean isFull() {
        return rowBytesLeft() < BYTES_MAX / 2;
    }
}
