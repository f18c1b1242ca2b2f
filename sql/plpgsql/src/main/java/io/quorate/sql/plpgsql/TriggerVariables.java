package io.quorate.sql.plpgsql;

import io.quorate.common.check.Check;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.nested.BodyType;
import io.quorate.sql.nested.TriggerCall;
import io.quorate.sql.plpgsql.syntax.Program;
import io.quorate.sql.plpgsql.syntax.Slot;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Sets NEW, OLD and the TG_ variables for the triggers of one version of a table.
final class TriggerVariables {
    private final TableDescriptor table;
    private final BodyType rowType;
    private final Slot newRow;
    private final Slot oldRow;

    /// In the order of [Program#TRIGGER_VARIABLES].
    private final List<Slot> others;

    TriggerVariables(Program program, TableDescriptor table) {
        this.table = table;
        rowType =
                new BodyType(
                        table.rowType().type(),
                        0,
                        table.visibleColumns().stream()
                                .map(column ->
                                        OutputColumn.computed(column.name(), column.type())
                                                .withDeclared(DeclaredType.of(column)))
                                .toList());
        newRow = slot(program, "new");
        oldRow = slot(program, "old");
        others =
                Program.TRIGGER_VARIABLES.stream().map(each -> slot(program, each.name())).toList();
    }

    private static Slot slot(Program program, String name) {
        return Check.present(program.predefined().get(name), "it is a trigger function");
    }

    @SuppressWarnings("ReferenceEquality") // Versions of a catalog share what has not changed.
    boolean isFor(TableDescriptor other) {
        return table == other;
    }

    BodyType rowType() {
        return rowType;
    }

    void set(Activation activation, TriggerCall call) {
        activation.adopt(newRow, call.newRow(), rowType);
        activation.adopt(oldRow, call.oldRow(), rowType);
        TriggerDescriptor trigger = call.trigger();
        List<String> arguments = trigger.arguments();
        @Nullable Object[] values = {
            trigger.name(),
            trigger.timing().sql(),
            trigger.level(),
            call.event().name(),
            table.oid(),
            table.name(),
            table.name(),
            table.schema(),
            (long) arguments.size(),
            arguments.isEmpty() ? null : SqlArray.vector(SqlType.TEXT, arguments.toArray())
        };
        for (int i = 0; i < values.length; i++) {
            activation.store(others.get(i).index(), values[i]);
        }
    }
}
