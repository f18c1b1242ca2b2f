package io.quorate.sql.function.registry;

import io.quorate.common.check.Check;
import io.quorate.sql.function.Accumulator;
import io.quorate.sql.function.AggregateFunction;
import io.quorate.sql.function.Implementation;
import io.quorate.sql.function.Signature;
import io.quorate.sql.function.SqlFunction;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The implementations by the names under which the data files know them, while the tables are
/// built.
public final class Registry {
    private final Map<String, SqlFunction.Binding> functions = new TreeMap<>();
    private final Map<String, AggregateFunction.Factory> aggregates = new TreeMap<>();

    public void function(String name, Implementation implementation) {
        binding(name, signature -> implementation);
    }

    /// For an implementation that needs the types of the call.
    public void binding(String name, SqlFunction.Binding binding) {
        Check.that(functions.put(name, binding) == null, "%s is registered once", name);
    }

    public void aggregate(String name, Function<Signature, Accumulator> factory) {
        aggregate(name, (signature, context) -> factory.apply(signature));
    }

    /// For an aggregate whose result depends on the session.
    public void aggregate(String name, AggregateFunction.Factory factory) {
        Check.that(aggregates.put(name, factory) == null, "%s is registered once", name);
    }

    public SqlFunction.@Nullable Binding functionNamed(String name) {
        return functions.get(name);
    }

    public AggregateFunction.@Nullable Factory aggregateNamed(String name) {
        return aggregates.get(name);
    }

    public Set<String> functionNames() {
        return functions.keySet();
    }

    public Set<String> aggregateNames() {
        return aggregates.keySet();
    }
}
