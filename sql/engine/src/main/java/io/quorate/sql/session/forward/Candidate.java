package io.quorate.sql.session.forward;

import io.quorate.common.env.NodeId;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.NestedTables;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.runner.ForwardedResult;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A statement that may be forwarded.
record Candidate(StatementHandle handle, CompiledPlan plan, ForwardRequest.Call call) {
    /// Of its text and values. Parsing a longer one twice costs more than its round trips.
    static final int BYTES_MAX = 64 << 10;

    /// Null if it has to run on the gateway.
    static @Nullable Candidate of(
            Invocation invocation,
            CompiledPlan plan,
            NestedTables nested,
            Schema schema,
            SessionFormat format) {
        PhysicalPlan physical = plan.physical();
        // It locks only the rows that are fetched.
        if (physical.kind() == PhysicalPlan.Kind.SELECT
                && (physical.writes() || nested.writes())
                && invocation.rowsMax() > 0) {
            return null;
        }
        return canSend(invocation, plan, schema, format) && plan.forwardability().claimRun(format)
                ? new Candidate(invocation.handle(), plan, callOf(invocation, plan, nested))
                : null;
    }

    /// Whether a request can carry the statement's text and values, and a reply its rows.
    ///
    /// @param plan null for DO and CALL, as in the next
    static boolean canSend(
            Invocation invocation,
            @Nullable CompiledPlan plan,
            Schema schema,
            SessionFormat format) {
        StatementHandle handle = invocation.handle();
        List<SqlType> parameters = handle.parameters();
        long bytes =
                handle.source().length()
                        + (parameters.isEmpty() ? 0 : ValueSize.ofRow(invocation.values()));
        return bytes <= BYTES_MAX
                // A delegate would get the base types, and unchecked values of later statements.
                && !handle.hasDomains(schema)
                && areSupported(parameters)
                && areSupported(columnsOf(handle, plan))
                && handle.readsAlike(format);
    }

    static ForwardRequest.Call callOf(
            Invocation invocation, @Nullable CompiledPlan plan, NestedTables nested) {
        StatementHandle handle = invocation.handle();
        RowBytes values = new RowBytes(handle.parameters());
        values.add(invocation.values());
        boolean isQuery = plan != null && plan.physical().kind() == PhysicalPlan.Kind.SELECT;
        return new ForwardRequest.Call(
                handle.source(),
                RowBytes.oidsOf(handle.parameters()),
                values.bytes(),
                RowBytes.oidsOf(columnsOf(handle, plan)),
                isQuery ? invocation.rowsMax() : 0,
                nested,
                handle.choice().customRuns());
    }

    private static List<SqlType> columnsOf(StatementHandle handle, @Nullable CompiledPlan plan) {
        return plan == null ? RowBytes.typesOf(handle) : RowBytes.typesOf(plan.physical());
    }

    private static boolean areSupported(List<SqlType> types) {
        for (SqlType type : types) {
            if (!RowBytes.supports(type)) {
                return false;
            }
        }
        return true;
    }

    /// Whether it or its routines are expected to write or lock rows.
    boolean writes() {
        return plan.physical().writes() || call.nested().writes();
    }

    /// The tables that it and its routines may read, lock or write; some perhaps twice.
    List<TableDescriptor> tables(Schema schema) {
        List<TableDescriptor> all = new ArrayList<>(plan.physical().changedTables());
        all.addAll(plan.physical().access().scanned());
        if (call.nested().ranStatements()) {
            all.addAll(call.nested().changedIn(schema));
            all.addAll(call.nested().scannedIn(schema));
        }
        return all;
    }

    int bytes() {
        return call.sql().length() + call.values().length();
    }

    ForwardedResult resultOf(ForwardReply.Result result, NodeId node) {
        handle.choice().count(result.customRuns());
        return new ForwardedResult(
                plan,
                node,
                RowBytes.read(RowBytes.typesOf(plan.physical()), result.rowCount(), result.rows()),
                result.affectedRows(),
                result.report());
    }

    /// If it went to the wrong node although the route was right, its next run on the gateway learns its keys anew.
    void notePlacement(ForwardReply reply) {
        if (reply.isMisplaced() && reply.correction() == null) {
            plan.forwardability().setRoutineKeys(null);
        }
    }

    /// It was sent, and has no result.
    void noteReturned(ForwardReply.Ending ending) {
        if (ending == ForwardReply.Ending.UNSUITED) {
            plan.forwardability().noteRefusal();
        } else if (ending == ForwardReply.Ending.CONFLICT) {
            plan.contention().noteConflict();
        }
    }
}
