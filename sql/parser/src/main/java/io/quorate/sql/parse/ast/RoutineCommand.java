package io.quorate.sql.parse.ast;

import io.quorate.sql.parse.ast.kind.ObjectKind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a statement does with functions, procedures or aggregates. A `kind` is FUNCTION, PROCEDURE, AGGREGATE or, for any
/// of them, ROUTINE.
public sealed interface RoutineCommand {
    /// CREATE FUNCTION or PROCEDURE.
    ///
    /// @param parameters with the columns of `RETURNS TABLE` at the end
    /// @param result null unless RETURNS names a type
    record Create(
            ObjectKind kind,
            boolean orReplace,
            QualifiedName name,
            List<Parameter> parameters,
            @Nullable WrittenType result,
            List<Clause> clauses,
            @Nullable StandardBody body)
            implements RoutineCommand {}

    /// @param options names are in lower case
    record CreateAggregate(
            boolean orReplace,
            QualifiedName name,
            List<Parameter> parameters,
            List<DefinitionOption> options)
            implements RoutineCommand {}

    /// An ALTER that changes attributes.
    record Alter(ObjectKind kind, Signature routine, List<Clause> clauses)
            implements RoutineCommand {}

    /// An ALTER that changes the name, the schema or the owner.
    record Move(ObjectKind kind, Signature routine, AlterAction.Common action)
            implements RoutineCommand {}

    record Drop(ObjectKind kind, boolean ifExists, List<Signature> routines, boolean cascade)
            implements RoutineCommand {}

    /// @param text null to remove the comment
    record Comment(ObjectKind kind, Signature routine, @Nullable String text)
            implements RoutineCommand {}

    /// @param rights without objects
    record Grant(List<Signature> routines, RoleStatement.GrantRights rights)
            implements RoutineCommand {}

    /// @param parameters null if only the name is written
    record Signature(QualifiedName name, @Nullable List<Parameter> parameters) {}

    /// @param mode `in`, `out`, `inout`, `variadic` or `table`; null unless written
    record Parameter(
            @Nullable String mode,
            @Nullable Name name,
            WrittenType type,
            @Nullable Expression defaultValue) {}

    /// @param isOfColumn whether it is `table.column%TYPE`
    record WrittenType(TypeName name, boolean isOfColumn) {}

    /// @param statements for `RETURN x` the query `SELECT x`
    record StandardBody(boolean isReturn, List<Statement> statements) {}

    /// An attribute of an aggregate, operator or range type. It has at most one kind of value.
    ///
    /// @param name of the option
    /// @param type the name of a type or of a function
    record DefinitionOption(
            Name name,
            @Nullable TypeName type,
            @Nullable OperatorName operator,
            @Nullable String text) {}

    sealed interface Clause {}

    /// @param name `as`, `language`, `volatility`, `strict`, `security`, `leakproof`, `parallel`, `cost` or `rows`
    record Attribute(String name, String value, int position) implements Clause {}

    /// SET or RESET.
    record Setting(SessionStatement change) implements Clause {}

    /// `SET name FROM CURRENT`.
    record CurrentSetting(String name) implements Clause {}
}
