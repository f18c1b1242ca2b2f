package io.quorate.sql.ddl.routine;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Securable;
import io.quorate.sql.bind.routine.RoutineLookup;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.builtin.ExtensionFunction;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.function.SqlFunction;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.RoutineCommand;
import io.quorate.sql.parse.ast.TypeName;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Finds the types and functions that an operator, cast or range type names, and checks that the role may use them.
record UsedObjects(RoutineSession session) {
    /// A built-in or a user's function.
    record UsedFunction(
            long oid, List<Long> inputs, long result, boolean returnsSet, Volatility volatility) {}

    long type(TypeName name) {
        if (name.setOf()) {
            throw RoutineBuilder.invalid("SETOF type not allowed here");
        }
        long oid = lookup().typeOid(new RoutineCommand.WrittenType(name, false));
        requireLasting(schema().holderOf(oid));
        return oid;
    }

    /// Finds a function by its exact input types. Throws 42883.
    UsedFunction function(QualifiedName name, List<Long> inputs) {
        if (!name.qualifier().isEmpty()) {
            session.principal().requireOnSchema(Right.USAGE, name.qualifier().getLast());
        }
        RoutineDescriptor own =
                lookup().named(name).stream()
                        .filter(each -> each.inputTypes().equals(inputs))
                        .findFirst()
                        .orElse(null);

        if (lookup().builtIn(name, inputs) instanceof SqlFunction builtIn
                && !builtIn.variadic()
                && (own == null || !lookup().hides(own, name, builtIn.oid()))) {
            ExtensionFunction member = ExtensionFunction.find(builtIn.oid(), schema());
            if (member != null) {
                session.principal().require(Right.EXECUTE, Securable.of(member));
            }
            return new UsedFunction(
                    builtIn.oid(),
                    inputs,
                    builtIn.resultType().oid(),
                    builtIn.returnsSet(),
                    member == null ? builtIn.volatility() : member.attributes().volatility());
        }
        if (own == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_FUNCTION,
                    "function %s does not exist".formatted(describe(name, inputs)));
        }
        if (own.kind() != RoutineDescriptor.Kind.FUNCTION || own.returnsTrigger()) {
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE,
                    describe(name, inputs) + " is not a normal function");
        }
        requireLasting(own);
        session.principal().require(Right.EXECUTE, Securable.of(own));
        return new UsedFunction(
                own.oid(), inputs, own.typeOid(), own.returnsSet(), own.attributes().volatility());
    }

    String describe(QualifiedName function, List<Long> inputs) {
        return String.join(".", function.parts())
                + inputs.stream().map(this::format).collect(Collectors.joining(", ", "(", ")"));
    }

    String format(long type) {
        return RoutineTypes.format(type, schema(), session.searchPath());
    }

    RoutineLookup lookup() {
        return session.definitions().routines();
    }

    Schema schema() {
        return session.changes().known();
    }

    private void requireLasting(@Nullable CatalogObject object) {
        if (object != null && Schema.isTemporary(object.schemaIn(schema()))) {
            throw DdlErrors.unsupported(
                    "an operator, cast or range type over a temporary object", 0);
        }
    }
}
