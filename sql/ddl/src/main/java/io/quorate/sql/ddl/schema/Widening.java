package io.quorate.sql.ddl.schema;

import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;

/// Recognizes the changes of type that leave every value as it is.
public final class Widening {
    private Widening() {}

    public static boolean isOfInteger(SqlType from, SqlType to) {
        return switch (from.kind()) {
            case INT2 -> to.kind() == TypeKind.INT4 || to.kind() == TypeKind.INT8;
            case INT4 -> to.kind() == TypeKind.INT8;
            default -> false;
        };
    }

    public static boolean isOfText(SqlType from, SqlType to) {
        boolean isString = from.kind() == TypeKind.VARCHAR || from.kind() == TypeKind.TEXT;
        return isString
                && (to.kind() == TypeKind.TEXT
                        || (to.kind() == TypeKind.VARCHAR
                                && (to.typmod() == -1
                                        || (from.typmod() != -1 && from.typmod() <= to.typmod()))));
    }
}
