package io.quorate.sql.bind.routine;

import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.catalog.builtin.LaterBuiltIns;
import io.quorate.sql.function.Routine;
import io.quorate.sql.function.resolve.Overloads;
import io.quorate.sql.function.resolve.Overloads.Overload;
import io.quorate.sql.nested.Variables;
import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.stream.IntStream;

/// Finds the [built-ins of 0.4.0][LaterBuiltIns#onceCompeted] that compete for a call although a user's routine fits it. Programs of that
/// release overload them, while those of other releases replace them. Unless a user's routine has its signature, a built-in competes:
///
/// - if the user's routine would otherwise call itself;
/// - if PostgreSQL 15 has the built-in, and only the built-in takes the arguments without a conversion.
final class OverloadedBuiltIns {
    private OverloadedBuiltIns() {}

    /// Returns the oids of the competing built-ins.
    ///
    /// @param match the choice while all later built-ins yield
    static List<Integer> competingWith(
            Overloads.Match match,
            String name,
            List<SqlType> arguments,
            List<Overload> overloads,
            Binding binding) {
        boolean callsItself = isEnclosing(match.overload(), name, binding);
        if (!callsItself && areSame(match.types(), arguments)) {
            return List.of();
        }
        return binding.functions().named(name).stream()
                .filter(each -> LaterBuiltIns.onceCompeted(each.oid()))
                .filter(each ->
                        overloads.stream()
                                .noneMatch(own -> areSame(own.types(), each.argumentTypes())))
                .filter(each ->
                        callsItself
                                || (!LaterBuiltIns.postdatesPostgres15(each.oid())
                                        && areSame(each.argumentTypes(), arguments)))
                .map(Routine::oid)
                .toList();
    }

    /// Whether the call is in the body of a routine with the overload's name and parameters.
    private static boolean isEnclosing(Overload overload, String name, Binding binding) {
        Variables variables = binding.parameters().variables();
        List<SqlType> inputs = variables == null ? null : variables.inputsOf(name);
        if (inputs == null || inputs.size() != overload.types().size()) {
            return false;
        }
        for (int i = 0; i < inputs.size(); i++) {
            SqlType declared = overload.types().get(i);
            if (!declared.isPolymorphic() && !declared.sameTypeAs(inputs.get(i))) {
                return false;
            }
        }
        return true;
    }

    private static boolean areSame(List<SqlType> left, List<SqlType> right) {
        return left.size() == right.size()
                && IntStream.range(0, left.size())
                        .allMatch(i -> left.get(i).sameTypeAs(right.get(i)));
    }
}
