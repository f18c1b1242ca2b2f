package io.quorate.sql.plpgsql.syntax;

import io.quorate.sql.nested.BodyType;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.collation.Collation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a body needs to know of its routine.
///
/// @param name the label of its parameters
/// @param result of one row if it returns a set; with output parameters, what they make up
/// @param collation of the call, which variables take unless they name one; null if it has none
public record Header(
        Kind kind,
        String name,
        List<Parameter> parameters,
        BodyType result,
        boolean returnsSet,
        @Nullable Collation collation) {
    public static final Header OF_BLOCK =
            new Header(
                    Kind.BLOCK,
                    "inline_code_block",
                    List.of(),
                    BodyType.of(SqlType.VOID),
                    false,
                    null);

    public enum Kind {
        FUNCTION,
        PROCEDURE,
        /// Of DO.
        BLOCK,
        /// Its result is `record`, and at each call a row of the table.
        TRIGGER
    }

    /// @param name empty if it has none
    public record Parameter(String name, BodyType type, boolean isInput, boolean isOutput) {}

    public boolean hasOutputs() {
        return parameters.stream().anyMatch(Parameter::isOutput);
    }

    public boolean returnsVoid() {
        return kind != Kind.TRIGGER && result.type().kind() == TypeKind.VOID;
    }
}
