package io.quorate.sql.system.pgcatalog;

import io.quorate.common.check.Check;
import io.quorate.sql.bind.resolve.UserOperators;
import io.quorate.sql.bind.routine.RoutineLookup;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.catalog.OperatorDescriptor;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.function.SqlOperator;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.OperatorCommand;
import io.quorate.sql.parse.ast.OperatorName;
import io.quorate.sql.parse.ast.RoutineCommand;
import io.quorate.sql.type.SessionFormat;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads and writes `regoper` and `regoperator`.
public record OperatorNames(CatalogNames names) {
    /// A user's operator, or the name and operands of a built-in one.
    @Nullable OperatorDescriptor byOid(long oid) {
        SqlOperator builtIn = names.routines().functions().operators().byOid((int) oid);
        if (builtIn != null) {
            return OperatorDescriptor.shell(
                    oid, Schema.PG_CATALOG, builtIn.symbol(), builtIn.operandTypes());
        }
        return names.schema().object(oid) instanceof OperatorDescriptor own ? own : null;
    }

    /// Null if there is no such operator.
    public @Nullable Boolean isVisible(long oid) {
        OperatorDescriptor operator = byOid(oid);
        return operator == null ? null : (Boolean) isVisible(operator);
    }

    private boolean isVisible(OperatorDescriptor operator) {
        return lookup().operator(new OperatorName(operator.name(), 0), operator.operandTypes())
                == operator.oid();
    }

    /// The name has a schema unless the symbol alone means this operator.
    @Nullable String name(long oid) {
        OperatorDescriptor operator = byOid(oid);
        if (operator == null) {
            return null;
        }
        return named(operator.name()).equals(List.of(oid))
                ? operator.name()
                : operator.qualifiedName();
    }

    @Nullable String signature(long oid) {
        OperatorDescriptor operator = byOid(oid);
        if (operator == null) {
            return null;
        }
        return (isVisible(operator) ? operator.name() : operator.qualifiedName())
                + OperatorDescriptor.formatOperands(
                        operator.operandTypes(),
                        type -> RoutineTypes.format(type, names.schema(), names.searchPath()));
    }

    /// Null unless exactly one operator has the name.
    @Nullable Long oidOfName(String name) {
        List<Long> found = named(name);
        return found.size() == 1 ? found.getFirst() : null;
    }

    @Nullable Long oidOfSignature(String signature) {
        OperatorCommand.Target written = Parser.parseOperator(signature);
        long oid =
                lookup().operator(
                                Check.present(written.name(), "an operator has a name"),
                                written.types().stream()
                                        .map(type ->
                                                lookup().typeOid(
                                                                new RoutineCommand.WrittenType(
                                                                        type, false)))
                                        .toList());
        return oid == 0 ? null : (Long) oid;
    }

    private List<Long> named(String name) {
        List<String> parts = CatalogNames.parts(name);
        String namespace = parts.size() < 2 ? null : parts.get(parts.size() - 2);
        List<Long> found = new ArrayList<>();
        names.schema()
                .findOperators(namespace, parts.getLast(), names.searchPath())
                .forEach(each -> found.add(each.oid()));
        for (SqlOperator each : names.routines().functions().operators().all()) {
            if (each.symbol().equals(parts.getLast())
                    && UserOperators.isBuiltInFound(each.oid(), namespace, names.schema())) {
                found.add((long) each.oid());
            }
        }
        return found;
    }

    private RoutineLookup lookup() {
        return new RoutineLookup(
                names.routines().functions(),
                new BindContext(names.schema(), names.searchPath(), SessionFormat.DEFAULT));
    }
}
