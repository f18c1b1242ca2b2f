package io.quorate.sql.nested;

import io.quorate.sql.nested.Variables.Variable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The variables of a statement in a trigger function, which can also name the trigger's transition tables.
public record TriggerScope(Variables variables, TriggerCall call) implements Variables {
    @Override
    public @Nullable Variable find(List<String> name, boolean isRequired) {
        return variables.find(name, isRequired);
    }

    @Override
    public @Nullable Variable find(int number) {
        return variables.find(number);
    }

    @Override
    public Precedence precedence() {
        return variables.precedence();
    }

    @Override
    public @Nullable Object[] values() {
        return variables.values();
    }

    @Override
    public @Nullable Object shapeOf(int slot) {
        return variables.shapeOf(slot);
    }
}
