package io.quorate.sql.bind.dml;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.bind.query.FromBinder;
import io.quorate.sql.bind.query.QueryBinder;
import io.quorate.sql.bind.query.Target;
import io.quorate.sql.bind.routine.TransitionTables;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor.Identity;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.QualifiedName;

/// What the statements that change rows have in common: the table and its columns.
final class Targets {
    private Targets() {}

    /// A relation that can be written to.
    static Target of(Binding binding, QueryBinder queries, QualifiedName name, Target.Verb verb) {
        if (TransitionTables.find(name, binding) != null) {
            throw Errors.error(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "relation \""
                            + name.last()
                            + "\" cannot be the target of a modifying statement",
                    0);
        }
        Relation relation = new FromBinder(binding, queries).relation(name);
        return switch (relation) {
            case TableDescriptor table when table.query() == null ->
                    Target.toChange(table, binding);
            case TableDescriptor view ->
                    throw Errors.error(
                            ErrorCode.WRONG_OBJECT_TYPE,
                            "cannot change materialized view \"" + view.name() + "\"",
                            0);
            case ViewDescriptor view ->
                    new ViewTargets(binding).require(view, verb, name.position());
            case SystemView sequence
                    when binding.context().schema().sequence(sequence.oid()) != null ->
                    throw Errors.error(
                            ErrorCode.WRONG_OBJECT_TYPE,
                            "cannot change sequence \"" + sequence.name() + "\"",
                            0);
            case SystemView view ->
                    throw Errors.error(
                            ErrorCode.INSUFFICIENT_PRIVILEGE,
                            "permission denied: \"" + view.name() + "\" is a system catalog",
                            name.position());
        };
    }

    /// 428C9 for a value given to a column that is GENERATED ALWAYS.
    static void refuseGenerated(
            ColumnDescriptor column, DataStatement.Overriding overriding, int position) {
        if (column.isGenerated()) {
            throw Errors.error(
                            ErrorCode.GENERATED_ALWAYS,
                            "cannot insert a non-DEFAULT value into column \""
                                    + column.name()
                                    + "\"",
                            position)
                    .withDetail("Column \"" + column.name() + "\" is a generated column.");
        }
        if (column.identity() == Identity.ALWAYS && overriding == DataStatement.Overriding.NONE) {
            throw Errors.error(
                            ErrorCode.GENERATED_ALWAYS,
                            "cannot insert a non-DEFAULT value into column \""
                                    + column.name()
                                    + "\"",
                            position)
                    .withDetail(
                            "Column \""
                                    + column.name()
                                    + "\" is an identity column defined as GENERATED ALWAYS.")
                    .withHint("Use OVERRIDING SYSTEM VALUE to override.");
        }
    }
}
