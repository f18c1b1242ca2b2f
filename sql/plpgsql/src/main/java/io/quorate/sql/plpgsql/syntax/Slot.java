package io.quorate.sql.plpgsql.syntax;

import io.quorate.sql.catalog.builtin.LaterBuiltIns;
import io.quorate.sql.nested.BodyType;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A variable.
///
/// @param cursor null unless it was declared with a query
public record Slot(
        int index,
        String name,
        Type type,
        boolean isConstant,
        boolean isNotNull,
        @Nullable Cursor cursor) {
    /// A type as it was declared. Most are looked up when their block begins.
    public sealed interface Type {}

    public record Known(BodyType type) implements Type {}

    public record Named(TypeName name) implements Type {}

    /// `relation.column%TYPE`.
    public record OfColumn(QualifiedName relation, String column) implements Type {}

    /// `relation%ROWTYPE`.
    public record OfRow(QualifiedName relation) implements Type {}

    /// `type COLLATE collation`.
    public record Collated(Type type, QualifiedName collation) implements Type {}

    public record Cursor(List<Slot> parameters, Fragment.Sql query, boolean scrolls) {}

    /// False if its declaration shows that it has no fields.
    public boolean mayHaveFields() {
        return switch (type) {
            case Known known -> known.type().type().kind() == TypeKind.RECORD;
            case Named(TypeName written) -> {
                SqlType builtIn = Types.byName(written.name().last());
                yield !written.isArray()
                        && (builtIn == null
                                || LaterBuiltIns.isType(builtIn.name())
                                || builtIn.kind() == TypeKind.RECORD);
            }
            case OfColumn _, OfRow _ -> true;
            case Collated _ -> false;
        };
    }
}
