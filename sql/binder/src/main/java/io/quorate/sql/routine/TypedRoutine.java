package io.quorate.sql.routine;

import io.quorate.sql.algebra.PolymorphicDomains;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.function.Signature;
import io.quorate.sql.nested.BodyType;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A version of a routine with the types of its calls. A session passes the same object for the same version and types, so
/// it is compared by identity.
public final class TypedRoutine {
    private final RoutineDescriptor descriptor;
    private final String signature;
    private final List<Parameter> parameters = new ArrayList<>();
    private final List<Parameter> inputs;
    private final BodyType result;
    private final @Nullable Collation collation;

    /// @param name empty if it has none
    public record Parameter(String name, RoutineDescriptor.Mode mode, BodyType type) {}

    /// @param types of the input parameters and the result at a place of call
    public TypedRoutine(
            RoutineDescriptor descriptor, Signature types, Schema schema, List<String> searchPath) {
        this.descriptor = descriptor;
        signature = RoutineTypes.signature(descriptor, schema, searchPath);
        collation =
                descriptor.takesCollationOfCall()
                                && types.argumentTypes().stream().anyMatch(Collation::appliesTo)
                        ? Objects.requireNonNullElse(types.collation(), Collation.DEFAULT)
                        : null;
        SqlType resultType = types.resultType();
        boolean isRowOfOutputs =
                descriptor.outputs().size() > 1
                        || descriptor.kind() == RoutineDescriptor.Kind.PROCEDURE;
        PolymorphicDomains domains = PolymorphicDomains.of(descriptor, types, schema);
        int input = 0;
        int output = 0;
        for (RoutineDescriptor.Parameter parameter : descriptor.parameters()) {
            SqlType type =
                    parameter.mode().isInput()
                            ? types.argumentTypes().get(input++)
                            : isRowOfOutputs ? resultType.fields().get(output).type() : resultType;
            output += parameter.mode().isOutput() ? 1 : 0;
            parameters.add(
                    new Parameter(
                            parameter.name(),
                            parameter.mode(),
                            typeOf(domains.ofDeclared(parameter.typeOid()), type, schema)
                                    .under(collation)
                                    .hidingLocales(
                                            types.hidesLocales() && parameter.mode().isInput())));
        }
        inputs = parameters.stream().filter(each -> each.mode().isInput()).toList();
        result = typeOf(domains.ofDeclared(descriptor.typeOid()), resultType, schema);
    }

    /// With the types as they are declared.
    public static TypedRoutine declared(
            RoutineDescriptor descriptor, Schema schema, List<String> searchPath) {
        List<SqlType> inputs =
                descriptor.inputTypes().stream().map(oid -> RoutineTypes.of(oid, schema)).toList();
        return new TypedRoutine(
                descriptor,
                new Signature(inputs, RoutineTypes.result(descriptor, schema, type -> type)),
                schema,
                searchPath);
    }

    private static BodyType typeOf(long domain, SqlType actual, Schema schema) {
        return BodyType.of(domain == 0 ? actual : RoutineTypes.of(domain, schema), domain, schema);
    }

    public RoutineDescriptor descriptor() {
        return descriptor;
    }

    /// As CONTEXT lines show it: `f(integer,text)`.
    public String signature() {
        return signature;
    }

    /// What the call gives to parameters and variables; null if no argument has a collation.
    public @Nullable Collation collation() {
        return collation;
    }

    /// All of them, in order.
    public List<Parameter> parameters() {
        return Collections.unmodifiableList(parameters);
    }

    /// Whether a parameter or the result has a type with fields.
    public boolean hasFields() {
        return !result.fields().isEmpty()
                || parameters.stream().anyMatch(each -> !each.type().fields().isEmpty());
    }

    public List<Parameter> inputs() {
        return inputs;
    }

    /// Of a set, the type of its elements. Several output parameters, or a procedure's one, make a `record` with their
    /// fields. A plain `record` has the fields of the caller's column definition list, or none.
    public BodyType result() {
        return result;
    }
}
