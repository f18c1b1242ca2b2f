package io.quorate.sql.optimize;

import io.quorate.common.check.Check;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeSystem;
import org.apache.calcite.sql.type.SqlTypeFactoryImpl;
import org.apache.calcite.sql.type.SqlTypeName;
import org.jspecify.annotations.Nullable;

/// Calcite's types for ours, without modifiers: its own BOOLEAN for conditions, [ExprType] for everything
/// else.
final class ExprTypes extends SqlTypeFactoryImpl {
    ExprTypes() {
        super(RelDataTypeSystem.DEFAULT);
    }

    RelDataType of(SqlType type) {
        if (type.kind() == TypeKind.BOOL) {
            return super.createTypeWithNullability(createSqlType(SqlTypeName.BOOLEAN), true);
        }
        // An expression may have lost its modifier on the way, as the one branch that is left of a
        // CASE.
        return canonize(new ExprType(type.withTypmod(-1)));
    }

    RelDataType rowOf(List<SqlType> types) {
        List<RelDataType> fields = new ArrayList<>();
        List<String> names = new ArrayList<>();
        for (SqlType type : types) {
            names.add("c" + fields.size());
            fields.add(of(type));
        }
        return createStructType(fields, names);
    }

    static SqlType back(RelDataType type) {
        if (type instanceof ExprType known) {
            return known.type();
        }
        Check.that(
                type.getSqlTypeName() == SqlTypeName.BOOLEAN,
                "a type of Calcite's own is BOOLEAN, not %s",
                type);
        return SqlType.BOOL;
    }

    @Override
    public RelDataType createTypeWithNullability(RelDataType type, boolean nullable) {
        return type instanceof ExprType ? type : super.createTypeWithNullability(type, nullable);
    }

    @Override
    public @Nullable RelDataType leastRestrictive(List<RelDataType> types) {
        return types.getFirst() instanceof ExprType first ? first : super.leastRestrictive(types);
    }
}
