package io.quorate.sql.session.forward;

import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.NestedTables;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.explain.PlanReport;
import io.quorate.sql.session.forward.KeyLeaders.Home;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A statement that is sent as a routine run.
///
/// @param plan null for DO, CALL and their parts
/// @param commits whether the other node commits it. Otherwise it runs in a leaf
record RoutineCall(
        ForwardRequest.Call call,
        @Nullable CompiledPlan plan,
        boolean commits,
        Home home,
        Schema schema,
        PlanReport.@Nullable Format explain) {
    /// The tables of its routines together with those of its plan.
    NestedTables withOwn(NestedTables nested) {
        if (plan == null) {
            return nested;
        }
        PhysicalPlan own = plan.physical();
        return new NestedTables(
                true,
                nested.writes() || own.writes(),
                nested.locksOnDemand() || plan.locks().hasOnDemandMembers(),
                union(nested.changed(), own.changedTables()),
                union(nested.scanned(), own.access().scanned()),
                Stream.concat(plan.locks().all().stream(), nested.locks().stream()).toList());
    }

    private static List<Long> union(List<Long> oids, List<TableDescriptor> tables) {
        SortedSet<Long> all = new TreeSet<>(oids);
        tables.forEach(table -> all.add(table.oid()));
        return List.copyOf(all);
    }
}
