package io.quorate.sql.catalog;

import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.catalog.copy.RecordCopy;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// A user's operator. The optimizer sees a call of its function, so the components after `function` serve only the catalog.
///
/// @param operandTypes one oid for a prefix operator, otherwise two
/// @param function 0 for a shell: an operator that was named as a commutator or negator, and is not defined yet
/// @param commutator 0 for none. Like `negator` it is no dependency, and may be the oid of a dropped operator
/// @param restrictEstimator the name of a built-in function, or null; likewise `joinEstimator`
public record OperatorDescriptor(
        long oid,
        String schema,
        String name,
        List<Long> operandTypes,
        long resultType,
        long function,
        long commutator,
        long negator,
        @Nullable String restrictEstimator,
        @Nullable String joinEstimator,
        boolean hashes,
        boolean merges)
        implements CatalogObject.InSchema {
    public OperatorDescriptor {
        operandTypes = List.copyOf(operandTypes);
    }

    public static OperatorDescriptor shell(
            long oid, String schema, String name, List<Long> operandTypes) {
        return new OperatorDescriptor(
                oid, schema, name, operandTypes, 0, 0, 0, 0, null, null, false, false);
    }

    /// Whether a commutator or negator is set, and was not dropped.
    public static boolean exists(long oid, Schema catalog) {
        return oid != 0
                && (oid < SqlType.FIRST_USER_OID
                        || catalog.object(oid) instanceof OperatorDescriptor);
    }

    public boolean isShell() {
        return function == 0;
    }

    /// Whether the search path leads to it, and no other user's operator hides it.
    public boolean isVisible(Schema catalog, List<String> searchPath) {
        return equals(catalog.findOperator(null, name, operandTypes, searchPath));
    }

    /// As `regoperator` writes it: `~~(integer,text)`.
    public String signature(Schema catalog, List<String> searchPath) {
        return (isVisible(catalog, searchPath) ? name : qualifiedName())
                + formatOperands(
                        operandTypes, type -> RoutineTypes.format(type, catalog, searchPath));
    }

    public String qualifiedName() {
        return Identifiers.quote(schema) + "." + name;
    }

    /// Formats the operand types of a signature: `(NONE,integer)`.
    public static String formatOperands(List<Long> types, LongFunction<String> format) {
        return "(%s,%s)"
                .formatted(
                        types.size() == 1 ? "NONE" : format.apply(types.getFirst()),
                        format.apply(types.getLast()));
    }

    @Override
    public OperatorDescriptor withName(String newSchema, String newName) {
        return RecordCopy.of(this)
                .set(OperatorDescriptor::schema)
                .to(newSchema)
                .set(OperatorDescriptor::name)
                .to(newName)
                .build();
    }

    @Override
    public OperatorDescriptor renumbered(IdMap ids) {
        return RecordCopy.of(this)
                .map(OperatorDescriptor::oid, ids::id)
                .mapEach(OperatorDescriptor::operandTypes, ids::id)
                .map(OperatorDescriptor::resultType, ids::id)
                .map(OperatorDescriptor::function, ids::id)
                .map(OperatorDescriptor::commutator, ids::id)
                .map(OperatorDescriptor::negator, ids::id)
                .build();
    }
}
