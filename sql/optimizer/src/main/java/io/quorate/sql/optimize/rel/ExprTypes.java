package io.quorate.sql.optimize.rel;

import io.quorate.common.check.Check;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeField;
import org.apache.calcite.rel.type.RelDataTypeFieldImpl;
import org.apache.calcite.rel.type.RelDataTypeSystem;
import org.apache.calcite.rel.type.RelRecordType;
import org.apache.calcite.rel.type.StructKind;
import org.apache.calcite.sql.type.SqlTypeFactoryImpl;
import org.apache.calcite.sql.type.SqlTypeName;
import org.jspecify.annotations.Nullable;

/// Maps SQL types to Calcite types for one query: BOOLEAN for conditions, [ExprType] for the rest.
///
/// It bypasses Calcite's process-wide type caches. They identify a type by name, and would return the
/// old definition of a user type after ALTER TYPE.
final class ExprTypes extends SqlTypeFactoryImpl {
    /// A field of a row type with its name, before and after a rewrite.
    private static final int FIELD_BYTES = 192;

    private record Key(int oid, List<SqlType.Field> fields) {}

    private final Map<Key, RelDataType> scalars = new HashMap<>();
    private int columns;
    private long countedFields;

    ExprTypes() {
        super(RelDataTypeSystem.DEFAULT);
    }

    /// Drops the type modifier, which rewrites do not preserve.
    RelDataType of(SqlType type) {
        return scalars.computeIfAbsent(
                new Key(type.oid(), type.fields()),
                _ ->
                        type.kind() == TypeKind.BOOL
                                ? super.createTypeWithNullability(
                                        createSqlType(SqlTypeName.BOOLEAN), true)
                                : new ExprType(type.withTypmod(-1)));
    }

    /// Column names are unique in the query, so that joins need not rename them.
    RelDataType rowOf(List<SqlType> types) {
        List<RelDataType> fields = new ArrayList<>(types.size());
        List<String> names = new ArrayList<>(types.size());
        for (SqlType type : types) {
            names.add("c" + columns++);
            fields.add(of(type));
        }
        return createStructType(fields, names);
    }

    /// Counts a node's row type as statement memory, on top of those of the query and its joined subqueries so far.
    void countRow(int width) {
        countedFields += width;
        StatementMemory.need(countedFields * FIELD_BYTES);
    }

    static SqlType sqlType(RelDataType type) {
        if (type instanceof ExprType own) {
            return own.type();
        }
        Check.that(
                type.getSqlTypeName() == SqlTypeName.BOOLEAN,
                "the only Calcite type in a plan is BOOLEAN, not %s",
                type);
        return SqlType.BOOL;
    }

    @Override
    protected RelDataType canonize(RelDataType type) {
        return type instanceof ExprType || type.isStruct() ? type : super.canonize(type);
    }

    @Override
    protected RelDataType canonize(
            StructKind kind, List<String> names, List<RelDataType> types, boolean nullable) {
        List<RelDataTypeField> fields = new ArrayList<>(types.size());
        for (RelDataType type : types) {
            fields.add(new RelDataTypeFieldImpl(names.get(fields.size()), fields.size(), type));
        }
        return new RelRecordType(kind, fields, nullable);
    }

    @Override
    public RelDataType createTypeWithNullability(RelDataType type, boolean nullable) {
        return type instanceof ExprType ? type : super.createTypeWithNullability(type, nullable);
    }

    @Override
    public @Nullable RelDataType leastRestrictive(List<RelDataType> types) {
        // The binder has already given the inputs of a set operation the same types.
        return types.getFirst();
    }
}
