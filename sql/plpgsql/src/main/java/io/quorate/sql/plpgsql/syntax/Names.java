package io.quorate.sql.plpgsql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The variables and labels in scope at one place, innermost first. Immutable.
public final class Names {
    private final @Nullable Names outer;

    /// Null for a block without a label.
    private final @Nullable String name;

    /// Null where a block begins.
    private final @Nullable Slot slot;

    /// @param field null for the variable itself
    public record Found(Slot slot, @Nullable String field) {}

    private Names(@Nullable Names outer, @Nullable String name, @Nullable Slot slot) {
        this.outer = outer;
        this.name = name;
        this.slot = slot;
    }

    static Names ofRoutine(String label) {
        return new Names(null, label, null);
    }

    Names withBlock(@Nullable String label) {
        return new Names(this, label, null);
    }

    Names with(String newName, Slot variable) {
        return new Names(this, newName, variable);
    }

    /// Whether the innermost block has declared the name.
    boolean declares(String wanted) {
        for (Names each = this; each != null && each.slot != null; each = each.outer) {
            if (wanted.equals(each.name)) {
                return true;
            }
        }
        return false;
    }

    /// What all of `variable`, `variable.field`, `label.variable` or `label.variable.field` means; null for nothing.
    public @Nullable Found find(List<String> parts) {
        if (parts.isEmpty() || parts.size() > 3) {
            return null;
        }
        Slot labeled = null;
        for (Names each = this; each != null; each = each.outer) {
            Slot variable = each.slot;
            if (variable == null) {
                if (labeled != null && parts.getFirst().equals(each.name)) {
                    return new Found(labeled, parts.size() == 3 ? parts.getLast() : null);
                }
                labeled = null;
            } else if (parts.getFirst().equals(each.name) && fits(variable, parts.size() - 1)) {
                return new Found(variable, parts.size() == 2 ? parts.getLast() : null);
            } else if (labeled == null
                    && parts.size() > 1
                    && parts.get(1).equals(each.name)
                    && fits(variable, parts.size() - 2)) {
                labeled = variable;
            }
        }
        return null;
    }

    private static boolean fits(Slot variable, int fields) {
        return fields == 0 || (fields == 1 && variable.mayHaveFields());
    }
}
