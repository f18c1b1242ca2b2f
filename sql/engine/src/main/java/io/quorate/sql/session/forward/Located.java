package io.quorate.sql.session.forward;

import io.quorate.common.env.NodeId;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.Forwardability;
import io.quorate.sql.exec.NestedTables;
import io.quorate.sql.session.forward.KeyLeaders.Home;
import io.quorate.sql.session.runner.ForwardedResult;
import org.jspecify.annotations.Nullable;

/// A statement with its plan, and the node that leads its keys.
///
/// @param home absent if no one node leads them
/// @param nested what its routines are expected to use. It is read once, since other sessions update the plan's
record Located(Invocation invocation, CompiledPlan plan, @Nullable Home home, NestedTables nested) {
    boolean isAt(NodeId node) {
        return home != null && home.node().equals(node);
    }

    boolean usesTables() {
        Forwardability known = plan.forwardability();
        return home != null
                || (known.isSuited() && (!known.keys().isEmpty() || known.usesReferenceTable()));
    }

    Candidate toCandidate() {
        return invocation.toCandidate(plan, nested);
    }

    ForwardedResult resultOf(ForwardReply.Result result, NodeId ranOn) {
        invocation.handle().choice().count(result.hadCustomPlan());
        return new ForwardedResult(
                plan,
                ranOn,
                RowBytes.read(RowBytes.typesOf(plan.physical()), result.rowCount(), result.rows()),
                result.affectedRows(),
                result.isCountDurable(),
                result.report());
    }
}
