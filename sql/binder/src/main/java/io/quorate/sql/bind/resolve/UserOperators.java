package io.quorate.sql.bind.resolve;

import io.quorate.sql.bind.resolve.OperatorBinder.Operand;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.OperatorDescriptor;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.builtin.LaterBuiltIns;
import io.quorate.sql.function.Parameters;
import io.quorate.sql.function.SqlOperator;
import io.quorate.sql.function.resolve.Operators;
import io.quorate.sql.function.resolve.Overloads;
import io.quorate.sql.parse.ast.OperatorName;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.cast.TypeRules;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides whether an expression means a user's operator.
public record UserOperators(Binding binding, TypeRules rules) {
    /// The operators of extensions have oids from here on.
    private static final int EXTENSION_OIDS = 10_000;

    /// Returns null if the expression is left to the built-in operators. Throws 42883 or 42725.
    @Nullable OperatorDescriptor choose(OperatorName name, List<Operand> operands) {
        Schema schema = binding.context().schema();
        String namespace = name.schema().isEmpty() ? null : name.schema().getLast();
        List<OperatorDescriptor> named =
                schema.findOperators(namespace, name.symbol(), binding.context().searchPath());
        if (named.isEmpty()) {
            return null;
        }
        List<OperatorDescriptor> plain = new ArrayList<>();
        List<OperatorDescriptor> overDomains = new ArrayList<>();
        for (OperatorDescriptor each : named) {
            if (each.operandTypes().size() == operands.size()) {
                boolean hasDomain =
                        each.operandTypes().stream()
                                .anyMatch(type -> DeclaredDomains.oidOf(type, schema) != 0);
                (hasDomain ? overDomains : plain).add(each);
            }
        }
        // An operator over domains wins only by an exact match, or if no other fits.
        List<Long> declared = declaredTypes(operands);
        for (OperatorDescriptor each : overDomains) {
            if (each.operandTypes().equals(declared)) {
                return each;
            }
        }
        List<Integer> later =
                binding.functions().operators().named(name.symbol(), operands.size()).stream()
                        .map(SqlOperator::oid)
                        .filter(oid ->
                                named.stream()
                                        .anyMatch(own ->
                                                LaterBuiltIns.predatesOperator(own, oid, schema)))
                        .toList();
        return LaterBuiltIns.resolve(
                later,
                yielding -> {
                    long oid = best(name.symbol(), namespace, operands, plain, yielding);
                    if (oid == 0) {
                        oid = best(name.symbol(), namespace, operands, overDomains, yielding);
                    }
                    return schema.object(oid) instanceof OperatorDescriptor chosen ? chosen : null;
                },
                (own, oid) -> LaterBuiltIns.predatesOperator(own, oid, schema));
    }

    /// An untyped operand counts as of the other's type.
    private static List<Long> declaredTypes(List<Operand> operands) {
        List<Long> types = new ArrayList<>();
        for (Operand operand : operands) {
            Operand typed =
                    operand.type().kind() == TypeKind.UNKNOWN
                            ? operands.reversed().get(types.size())
                            : operand;
            types.add(
                    typed.declared().domain() != 0
                            ? typed.declared().domain()
                            : typed.type().oid());
        }
        return types;
    }

    private long best(
            String symbol,
            @Nullable String namespace,
            List<Operand> operands,
            List<OperatorDescriptor> candidates,
            List<Integer> yielding) {
        Schema schema = binding.context().schema();
        List<String> path = binding.context().searchPath();
        List<Overloads.Overload> own = new ArrayList<>();
        for (OperatorDescriptor each : candidates) {
            own.add(
                    new Overloads.Overload(
                            each.oid(),
                            UserFunctions.typesOf(each.operandTypes(), schema),
                            false,
                            Parameters.NONE,
                            path.indexOf(each.schema())));
        }
        // Yielding built-in operators do not compete, nor do those of an extension off the path.
        // They get the expressions that are left over.
        Operators builtIn = binding.functions().operators();
        return builtIn.choose(
                symbol,
                operands.stream().map(Operand::type).toList(),
                own,
                oid ->
                        isBuiltInFound(oid, namespace, schema)
                                && !yielding.contains(oid)
                                && (namespace != null
                                        || !AvailableExtension.isOffPath(oid, schema, path)),
                namespace == null ? path.indexOf(Schema.PG_CATALOG) : path.size(),
                rules);
    }

    /// Whether a name can mean a built-in operator.
    ///
    /// @param namespace null for an unqualified name
    public static boolean isBuiltInFound(int oid, @Nullable String namespace, Schema schema) {
        return AvailableExtension.provides(oid, schema)
                && (namespace == null
                        || namespace.equals(Schema.PG_CATALOG)
                        || (oid >= EXTENSION_OIDS
                                && AvailableExtension.hasOperators(namespace, schema)));
    }

    /// Formats an operator for a message: `integer ~~ text`.
    public static String describe(String name, List<Long> types, BindContext context) {
        List<String> words = new ArrayList<>();
        types.forEach(type ->
                words.add(RoutineTypes.format(type, context.schema(), context.searchPath())));
        words.add(words.size() - 1, name);
        return String.join(" ", words);
    }
}
