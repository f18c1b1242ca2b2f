package io.quorate.sql.routine;

import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.nested.BodyType;
import io.quorate.sql.nested.Variables;
import io.quorate.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The input parameters of a SQL routine, as its statements name them. A column hides a parameter of its name.
public record ParameterVariables(TypedRoutine routine, @Nullable Object[] values)
        implements Variables {
    /// A name is `parameter` or `parameter.field`, with or without the routine's name before it.
    @Override
    public @Nullable Variable find(List<String> name, boolean isRequired) {
        Variable qualified =
                name.size() > 1 && name.getFirst().equals(routine.descriptor().name())
                        ? find(name.subList(1, name.size()))
                        : null;
        return qualified != null ? qualified : find(name);
    }

    private @Nullable Variable find(List<String> name) {
        for (int slot = 0; name.size() <= 2 && slot < routine.inputs().size(); slot++) {
            if (routine.inputs().get(slot).name().equals(name.getFirst())) {
                return name.size() == 1 ? find(slot + 1) : field(slot, name.getLast());
            }
        }
        return null;
    }

    private @Nullable Variable field(int slot, String name) {
        List<OutputColumn> fields = routine.inputs().get(slot).type().fields();
        for (int i = 0; i < fields.size(); i++) {
            if (fields.get(i).name().equals(name)) {
                return new Variable(slot, i, fields.get(i).type(), fields.get(i).declared(), null);
            }
        }
        return null;
    }

    @Override
    public @Nullable Variable find(int number) {
        if (number < 1 || number > routine.inputs().size()) {
            return null;
        }
        BodyType type = routine.inputs().get(number - 1).type();
        return new Variable(number - 1, Variable.WHOLE, type.type(), type.declared(), null);
    }

    @Override
    public @Nullable List<SqlType> inputsOf(String routineName) {
        return routine.descriptor().name().equals(routineName)
                ? routine.inputs().stream().map(each -> each.type().type()).toList()
                : null;
    }

    @Override
    public Precedence precedence() {
        return Precedence.COLUMN;
    }

    @Override
    public @Nullable Object shapeOf(int slot) {
        return null;
    }
}
