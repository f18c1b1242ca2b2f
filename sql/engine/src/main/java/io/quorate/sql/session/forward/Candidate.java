package io.quorate.sql.session.forward;

import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.NestedTables;
import io.quorate.sql.exec.NestedTables.Lock;
import io.quorate.sql.session.forward.ForwardRequest.Call;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A statement of a [Batch]. Its tables are those of its plan together with those of its routines,
/// and some may be listed twice.
///
/// @param plan absent for DO, CALL and the parts of a procedure
/// @param nested the tables of its routines: the expected ones, or those that its run has reported
record Candidate(Call call, @Nullable CompiledPlan plan, NestedTables nested) {
    Candidate(Call call, @Nullable CompiledPlan plan) {
        this(call, plan, call.nested());
    }

    /// Whether it writes or locks rows.
    boolean writes() {
        return nested.writes() || (plan != null && plan.physical().writes());
    }

    /// Whether it locks further partitions as it routes rows.
    boolean locksOnDemand() {
        return nested.locksOnDemand() || (plan != null && plan.locks().hasOnDemandMembers());
    }

    List<Lock> locks() {
        return concat(plan == null ? List.of() : plan.locks().all(), nested.locks());
    }

    List<TableDescriptor> changed(Schema schema) {
        return concat(
                plan == null ? List.of() : plan.physical().changedTables(),
                nested.changedIn(schema));
    }

    List<TableDescriptor> scanned(Schema schema) {
        return concat(
                plan == null ? List.of() : plan.physical().access().scanned(),
                nested.scannedIn(schema));
    }

    /// The tables that it may read, lock or write.
    List<TableDescriptor> tables(Schema schema) {
        return concat(changed(schema), scanned(schema));
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        if (first.isEmpty() || second.isEmpty()) {
            return first.isEmpty() ? second : first;
        }
        List<T> both = new ArrayList<>(first);
        both.addAll(second);
        return both;
    }
}
