package io.quorate.sql.session.forward;

import io.quorate.sql.catalog.Schema;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.NestedTables;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.session.forward.ForwardRequest.Kind;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A statement with its values. The methods take its plan, which DO and CALL do not have.
///
/// @param rowsMax how many rows the client fetches at first; 0 for all
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record Invocation(StatementHandle handle, @Nullable Object[] values, int rowsMax) {
    /// Of its text and values. Parsing a longer one twice costs more than its round trips.
    static final int BYTES_MAX = 64 << 10;

    /// Whether a request can carry the statement's text and values, they mean the same on a delegate,
    /// and a reply can carry its rows.
    boolean fitsRequest(@Nullable CompiledPlan plan, Schema schema, SessionFormat format) {
        List<SqlType> parameters = handle.parameters();
        long bytes =
                handle.source().length() + (parameters.isEmpty() ? 0 : ValueSize.ofRow(values));
        return bytes <= BYTES_MAX
                // A delegate would get the base types, and unchecked values of later statements.
                && !handle.hasDomains(schema)
                && RowBytes.supports(parameters)
                && RowBytes.supports(columnsOf(plan))
                && handle.readsAlike(format)
                && (plan == null
                        || (!plan.physical().access().readsSystemViews()
                                && plan.forwardability().readsAlike(format)));
    }

    /// @param nested what its routines are expected to use
    Candidate toCandidate(@Nullable CompiledPlan plan, NestedTables nested) {
        RowBytes encoded = new RowBytes(handle.parameters());
        encoded.add(values);
        boolean isQuery = plan != null && plan.physical().kind() == PhysicalPlan.Kind.SELECT;
        return new Candidate(
                new ForwardRequest.Call(
                        plan == null ? Kind.UTILITY : Kind.PLANNED,
                        handle.source(),
                        RowBytes.oidsOf(handle.parameters()),
                        encoded.bytes(),
                        RowBytes.oidsOf(columnsOf(plan)),
                        isQuery ? rowsMax : 0,
                        nested),
                plan);
    }

    private List<SqlType> columnsOf(@Nullable CompiledPlan plan) {
        return plan == null ? RowBytes.typesOf(handle) : RowBytes.typesOf(plan.physical());
    }
}
