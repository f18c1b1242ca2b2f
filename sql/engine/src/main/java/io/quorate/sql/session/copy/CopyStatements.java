package io.quorate.sql.session.copy;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.text.CharacterEncoding;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.api.CopyInSink;
import io.quorate.sql.api.Portal;
import io.quorate.sql.bind.scope.DeclaredParameters;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.RelationColumn;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.Execution;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.internal.job.Jobs;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.parse.ast.build.Statements;
import io.quorate.sql.session.prepared.StatementPlanner;
import io.quorate.sql.session.runner.Forwarding;
import io.quorate.sql.session.runner.RowStatement;
import io.quorate.sql.session.runner.StatementContext;
import io.quorate.sql.session.runner.StatementResult;
import io.quorate.sql.session.runner.StatementRunner;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.stored.CommandCode;
import io.quorate.sql.session.transaction.TransactionBlock;
import io.quorate.sql.session.transaction.VisibleSchema;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// COPY, both ways. Into a table it runs an INSERT once per row, in the session's transaction or as a bulk load; out of one,
/// or of a query, it runs a SELECT.
public final class CopyStatements {
    private final SessionScope session;
    private final TransactionBlock block;
    private final VisibleSchema visibleSchema;
    private final StatementPlanner planner;
    private final StatementRunner runner;
    private final Jobs jobs;

    public CopyStatements(
            SessionScope session, StatementPlanner planner, StatementRunner runner, Jobs jobs) {
        this.jobs = jobs;
        this.session = session;
        this.planner = planner;
        this.runner = runner;
        block = session.transactions().block();
        visibleSchema = session.transactions().visibleSchema();
    }

    public Portal.Outcome run(
            UtilityStatement.Copy copy, StatementContext context, CommandCode commands) {
        if (!(copy.end() instanceof UtilityStatement.CopyEnd.Client)) {
            throw DdlErrors.unsupported(
                    "COPY with a file or program on the server", copy.position());
        }
        CopyOptions options =
                CopyOptions.of(copy.options(), copy.from(), session.settings().clientEncoding());
        return copy.from()
                ? new Portal.Outcome.CopyIn(from(copy, options, context, commands))
                : new Portal.Outcome.CopyOut(to(copy, options, context));
    }

    private CopyInSink from(
            UtilityStatement.Copy copy,
            CopyOptions options,
            StatementContext parent,
            CommandCode commands) {
        if (!(copy.source() instanceof UtilityStatement.CopySource.Table source)) {
            throw new QuorateException(
                    ErrorCode.SYNTAX_ERROR, "COPY query is only allowed with COPY TO");
        }
        boolean runsAsOwner = commands.applies();
        // An owner's restricted operation must not commit, so the session does that afterwards.
        boolean standsAlone = block.takeStandsAlone() && !runsAsOwner;
        RowStatement insert =
                RowStatement.of(schema -> planInsert(targetOf(source, schema), options, schema));
        // The condition is planned later, and may call a routine that needs row locks.
        StatementContext context =
                runner.inner().admitChild(parent, insert, standsAlone && copy.where() == null);
        Schema schema = context.schema();
        CopyIn.Target target = targetOf(source, schema);
        if (runsAsOwner) {
            commands.requireCalls(target.named().oid(), schema, insert.planFor(schema));
        }
        Expression where = copy.where();
        CompiledPlan filter =
                where == null
                        ? null
                        : planner.plan(
                                CopyFilter.query(where, target.table(), target.columns()),
                                schema,
                                DeclaredParameters.of(target.types()));
        CopyIn sink =
                new CopyIn(
                        session,
                        jobs,
                        context,
                        target,
                        options,
                        insert.planFor(schema),
                        filter,
                        () -> {
                            StatementContext again = runner.inner().readmitChild(parent, insert);
                            if (targetOf(source, again.schema()).table().oid()
                                    != target.table().oid()) {
                                throw SchemaPin.schemaChanged();
                            }
                            return new CopyIn.Admitted(again, insert.planFor(again.schema()));
                        },
                        standsAlone ? runner.commits()::commit : () -> {},
                        runner.errors()::visible);
        return runsAsOwner ? commands.asOwnerOf(target.named().oid(), schema, sink) : sink;
    }

    /// Begins the copy of a subscribed table, in text format.
    ///
    /// A bulk load has its table to itself, and checks no foreign keys. It skips the admission, which would make it wait for the loads
    /// of the tables that it refers to.
    ///
    /// @param insert has the values of the columns as its parameters
    public CopyInSink forSubscription(
            TableDescriptor table, List<ColumnDescriptor> columns, RowStatement insert) {
        StatementContext parent = runner.contexts().beginUtility();
        StatementContext context =
                session.transactions().active().allowsLoadInto(table.withoutDefaultsOf(columns))
                        ? runner.contexts().child(parent, session.schema())
                        : runner.inner().admitChild(parent, insert, false);
        return new CopyIn(
                session,
                jobs,
                context,
                new CopyIn.Target(table, table, columns),
                CopyOptions.of(List.of(), true, CharacterEncoding.UTF8),
                insert.planFor(context.schema()),
                null,
                () -> {
                    throw SchemaPin.schemaChanged();
                },
                () -> {},
                error -> error);
    }

    private CopyIn.Target targetOf(UtilityStatement.CopySource.Table source, Schema bound) {
        return visibleSchema.resolve(
                bound,
                schema -> {
                    Relation named = relation(source.name(), schema);
                    try {
                        return new CopyIn.Target(named, table(named), columns(source, named));
                    } catch (QuorateException error) {
                        throw session.transactions()
                                .analysis()
                                .noteFailure(error, schema, List.of(named.oid()), true);
                    }
                });
    }

    private CompiledPlan planInsert(CopyIn.Target target, CopyOptions options, Schema schema) {
        options.requireColumns(target.names(), name -> target.table().column(name) != null);
        Statement insert = Statements.insertParameters(nameOf(target.named()), target.names());
        CompiledPlan plan = planner.plan(insert, schema, DeclaredParameters.of(target.types()));
        if (session.principal().isLimitedByPolicies(target.table())) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "COPY FROM not supported with row-level security")
                    .withHint("Use INSERT statements instead.");
        }
        visibleSchema.requireWritable(plan.physical(), "COPY FROM");
        return plan;
    }

    private CopyOut to(UtilityStatement.Copy copy, CopyOptions options, StatementContext parent) {
        if (options.matchHeader()) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED, "cannot use \"match\" with HEADER in COPY TO");
        }
        RowStatement query = RowStatement.of(schema -> planQuery(copy.source(), options, schema));
        CompiledPlan first =
                session.transactions().analysis().retrying(() -> query.planFor(session.schema()));
        RowSource rows = first.physical().writes() ? change(query, parent) : read(query, parent);
        CompiledPlan plan = Check.present(query.lastPlan(), "it has been planned");
        return new CopyOut(session, plan.physical().columns(), rows, options);
    }

    /// Runs a statement that writes or locks to its end before a row is sent, because a conflict makes it run again.
    private RowSource change(RowStatement statement, StatementContext parent) {
        // It must not commit before its rows are sent, which may fail.
        boolean _ = block.takeStandsAlone();
        HeldRows rows = parent.workspace().holdRows();
        try (StatementResult result = runner.run(statement, false, Forwarding.NONE)) {
            result.fetch(0, rows::add);
        }
        return rows.read();
    }

    private RowSource read(RowStatement query, StatementContext parent) {
        session.transactions().guard().readLocks().beginClientStatement(block.standsAlone());
        StatementContext context = runner.inner().admitChild(parent, query, false);
        Execution execution = context.start(query.planFor(context.schema()));
        return new RowSource() {
            @Override
            public @Nullable Object @Nullable [] next() {
                return execution.next();
            }

            @Override
            public void close() {
                execution.close();
            }
        };
    }

    private CompiledPlan planQuery(
            UtilityStatement.CopySource source, CopyOptions options, Schema schema) {
        Statement query =
                switch (source) {
                    case UtilityStatement.CopySource.Rows rows -> rows.statement();
                    case UtilityStatement.CopySource.Table table ->
                            visibleSchema.resolve(schema, seen -> selectOf(table, seen));
                };
        CompiledPlan plan = planner.plan(query, schema, DeclaredParameters.NONE);
        options.requireColumns(
                plan.physical().columns().stream().map(OutputColumn::name).toList(),
                name ->
                        source instanceof UtilityStatement.CopySource.Table table
                                && relation(table.name(), schema).columns().stream()
                                        .anyMatch(column -> column.name().equals(name)));
        visibleSchema.requireWritable(plan.physical(), plan.physical().kind().name());
        return plan;
    }

    private Statement selectOf(UtilityStatement.CopySource.Table source, Schema schema) {
        Relation relation = relation(source.name(), schema);
        if (relation instanceof ViewDescriptor) {
            throw new QuorateException(
                            ErrorCode.WRONG_OBJECT_TYPE,
                            "cannot copy from view \"" + relation.name() + "\"")
                    .withHint("Try the COPY (SELECT ...) TO variant.");
        }
        List<String> names =
                source.columns().isEmpty()
                        ? copied(relation).stream().map(RelationColumn::name).toList()
                        : source.columns().stream().map(Name::text).toList();
        return Statements.selectColumns(
                names,
                relation instanceof TableDescriptor table
                        ? Relations.rows(table, null)
                        : Statements.table(nameOf(relation), null));
    }

    private Relation relation(QualifiedName name, Schema schema) {
        schema.refuseOtherDatabase(name.parts());
        return session.requireRelation(name, schema);
    }

    private static QualifiedName nameOf(Relation relation) {
        return Statements.name(relation.schema(), relation.name());
    }

    private static TableDescriptor table(Relation relation) {
        return switch (relation) {
            case TableDescriptor table -> table;
            case ViewDescriptor view when view.hasInsteadTrigger(TriggerDescriptor.Event.INSERT) ->
                    view.asTable();
            case ViewDescriptor _ ->
                    throw new QuorateException(
                                    ErrorCode.WRONG_OBJECT_TYPE,
                                    "cannot copy to view \"" + relation.name() + "\"")
                            .withHint(
                                    "To enable copying to a view, provide an INSTEAD OF INSERT trigger.");
            case SystemView _ ->
                    throw new QuorateException(
                            ErrorCode.WRONG_OBJECT_TYPE,
                            "cannot copy to \"" + relation.name() + "\"");
        };
    }

    private static List<ColumnDescriptor> columns(
            UtilityStatement.CopySource.Table source, Relation named) {
        TableDescriptor table = table(named);
        List<ColumnDescriptor> columns = new ArrayList<>();
        for (Name name : source.columns()) {
            ColumnDescriptor column = table.column(name.text());
            if (column == null) {
                throw new QuorateException(
                                ErrorCode.UNDEFINED_COLUMN,
                                "column \""
                                        + name.text()
                                        + "\" of relation \""
                                        + named.name()
                                        + "\" does not exist")
                        .withPosition(name.position());
            }
            columns.add(column);
        }
        if (columns.isEmpty()) {
            copied(named instanceof ViewDescriptor ? table : named)
                    .forEach(column -> columns.add((ColumnDescriptor) column));
        }
        return columns;
    }

    /// What COPY means without a list of columns: those that are not computed.
    private static List<? extends RelationColumn> copied(Relation relation) {
        return relation.columns().stream()
                .filter(column ->
                        !(column instanceof ColumnDescriptor stored && stored.isGenerated()))
                .toList();
    }
}
