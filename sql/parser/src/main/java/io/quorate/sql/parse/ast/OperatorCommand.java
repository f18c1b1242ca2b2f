package io.quorate.sql.parse.ast;

import io.quorate.sql.parse.ast.kind.ObjectKind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A statement on operators or casts.
public sealed interface OperatorCommand {
    record CreateOperator(OperatorName name, List<RoutineCommand.DefinitionOption> options)
            implements OperatorCommand {}

    /// @param function null for WITH INOUT and WITHOUT FUNCTION
    /// @param context `implicit`, `assignment` or `explicit`
    record CreateCast(
            Target cast,
            RoutineCommand.@Nullable Signature function,
            boolean isInOut,
            String context)
            implements OperatorCommand {}

    /// `ALTER OPERATOR … SET (…)`.
    record Alter(Target operator, List<RoutineCommand.DefinitionOption> options)
            implements OperatorCommand {}

    /// SET SCHEMA or OWNER TO.
    record Move(Target operator, AlterAction.Common action) implements OperatorCommand {}

    record Drop(ObjectKind kind, boolean ifExists, List<Target> targets, boolean cascade)
            implements OperatorCommand {}

    /// @param text null to remove the comment
    record Comment(Target target, @Nullable String text) implements OperatorCommand {}

    /// An operator with its one or two operand types, or a cast with its source and target.
    ///
    /// @param name null for a cast
    record Target(@Nullable OperatorName name, List<TypeName> types) {}
}
