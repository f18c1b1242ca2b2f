package io.quorate.sql.ddl.table;

import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor.DomainType;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.builtin.InstalledClasses;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.PolicyDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.StoredExpressions;
import io.quorate.sql.ddl.trigger.TriggerStore;
import io.quorate.sql.inverted.OperatorClass;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.row.IndexTerms;
import io.quorate.sql.stored.Dependencies;
import io.quorate.sql.type.collation.Collation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A part of a table, view or domain whose stored expression depends on other objects.
///
/// @param owner the oid of the table or domain
/// @param description as messages call it
/// @param columns of the owner; dropping one of them drops this part too
/// @param drop removes the part, if it is still there
/// @param isAutomatic whether it goes without CASCADE and without a notice
public record ExpressionUse(
        long owner,
        String description,
        Set<String> columns,
        Set<Dependencies.Target> targets,
        Runnable drop,
        boolean isAutomatic) {

    ExpressionUse(
            long owner,
            String description,
            Set<String> columns,
            Set<Dependencies.Target> targets,
            Runnable drop) {
        this(owner, description, columns, targets, drop, false);
    }

    /// The expressions that depend on an object or on one of its columns.
    public static List<ExpressionUse> of(
            Dependencies.Target target, Schema schema, DdlSession session) {
        Finder finder = new Finder(schema, session, new ArrayList<>());
        schema.mentioning(target.oid(), TableDescriptor.class).forEach(finder::table);
        for (ViewDescriptor view : schema.mentioning(target.oid(), ViewDescriptor.class)) {
            finder.triggers(view.asTable(), session.described(view));
        }
        schema.mentioning(target.oid(), DomainType.class).forEach(finder::domain);
        return finder.found().stream().filter(use -> use.targets().contains(target)).toList();
    }

    private record Finder(Schema schema, DdlSession session, List<ExpressionUse> found) {
        void table(TableDescriptor table) {
            String owner = session.described(table);
            for (ColumnDescriptor column : table.visibleColumns()) {
                String described = "column " + column.name() + " of " + owner;
                add(
                        table.oid(),
                        column.isGenerated() ? described : "default value for " + described,
                        column.defaultSql(),
                        List.of(column),
                        () -> dropExpression(table, column));
            }
            for (CheckDescriptor check : table.checks()) {
                add(
                        table.oid(),
                        "constraint " + check.name() + " on " + owner,
                        check.expressionSql(),
                        List.of(),
                        () -> change(table, now -> now.withChecks(without(now.checks(), check))));
            }
            triggers(table, owner);
            for (PolicyDescriptor policy : table.rowSecurity().policiesByOid()) {
                found.add(
                        new ExpressionUse(
                                table.oid(),
                                "policy " + policy.name() + " on " + owner,
                                Set.of(),
                                Dependencies.of(policy, schema),
                                () ->
                                        change(
                                                table,
                                                now ->
                                                        now.withRowSecurity(
                                                                now.rowSecurity()
                                                                        .without(policy.oid())))));
            }
            for (IndexDescriptor index : table.secondary()) {
                operatorClasses(table, index);
                collations(table, index);
                for (ColumnDescriptor column : table.columns()) {
                    if (column.isHidden() && index.isAbout(column.id())) {
                        add(
                                table.oid(),
                                "index " + session.shown(table.schema(), index.name()),
                                column.defaultSql(),
                                table.columnsOf(index),
                                () -> change(table, now -> without(now, index)));
                    }
                }
            }
            table.inheritance()
                    .keys()
                    .forEach(key ->
                            add(
                                    table.oid(),
                                    owner,
                                    key,
                                    List.of(),
                                    () -> refuse("a partition key")));
            if (table.partitioning() != null) {
                for (String key : table.partitioning().allKeys()) {
                    add(table.oid(), owner, key, List.of(), () -> refuse("a partition key"));
                }
            }
        }

        /// An index needs the extensions of its operator classes.
        private void operatorClasses(TableDescriptor table, IndexDescriptor index) {
            Set<Dependencies.Target> extensions = new HashSet<>();
            for (OperatorClass each : IndexTerms.classesOf(index)) {
                DatabaseDescriptor.Extension extension = InstalledClasses.extensionOf(each, schema);
                if (extension != null) {
                    extensions.add(new Dependencies.Target(extension.oid(), 0));
                }
            }
            if (!extensions.isEmpty()) {
                found.add(
                        new ExpressionUse(
                                table.oid(),
                                "index " + session.shown(table.schema(), index.name()),
                                Set.of(),
                                extensions,
                                () -> change(table, now -> without(now, index)),
                                table.inheritance().originOf(index.oid()) != 0));
            }
        }

        private void collations(TableDescriptor table, IndexDescriptor index) {
            List<Collation> used = index.collations();
            if (used.isEmpty()) {
                return;
            }
            Set<String> columns = new HashSet<>();
            for (ColumnDescriptor column : table.columnsOf(index)) {
                String sql = column.defaultSql();
                columns.addAll(
                        column.isHidden() && sql != null
                                ? StoredExpressions.columns(Parser.parseExpression(sql))
                                : Set.of(column.name()));
            }
            found.add(
                    new ExpressionUse(
                            table.oid(),
                            "index " + session.shown(table.schema(), index.name()),
                            columns,
                            used.stream()
                                    .map(each -> new Dependencies.Target(each.oid(), 0))
                                    .collect(Collectors.toSet()),
                            () -> {
                                if (session.changes().known().referencesTo(table).stream()
                                        .anyMatch(each ->
                                                each.key().referencedIndex() == index.oid())) {
                                    refuse("the index of a foreign key");
                                }
                                change(table, now -> without(now, index));
                            }));
        }

        /// A clone goes with its origin, which uses the same objects.
        void triggers(TableDescriptor table, String owner) {
            for (TriggerDescriptor trigger :
                    table.triggers().stream()
                            .sorted(Comparator.comparingLong(TriggerDescriptor::oid))
                            .toList()) {
                String description = "trigger " + trigger.name() + " on " + owner;
                Runnable drop = () -> new TriggerStore(session).removeIfThere(table.oid(), trigger);
                found.add(
                        new ExpressionUse(
                                table.oid(),
                                description,
                                Set.of(),
                                Dependencies.of(trigger, table, schema),
                                drop,
                                trigger.isClone()));
                if (trigger.referencedTable() != 0) {
                    found.add(
                            new ExpressionUse(
                                    table.oid(),
                                    description,
                                    Set.of(),
                                    Set.of(new Dependencies.Target(trigger.referencedTable(), 0)),
                                    drop,
                                    true));
                }
            }
        }

        void domain(DomainType domain) {
            add(
                    domain.oid(),
                    "type " + session.shown(domain.schema(), domain.name()),
                    domain.defaultSql(),
                    List.of(),
                    () -> refuse("the default of a domain"));
            for (CheckDescriptor check : domain.checks()) {
                add(
                        domain.oid(),
                        "constraint " + check.name(),
                        check.expressionSql(),
                        List.of(),
                        () -> {
                            DomainType now = session.changes().known().domain(domain.oid());
                            if (now != null) {
                                session.changes().put(now.withChecks(without(now.checks(), check)));
                            }
                        });
            }
        }

        private void add(
                long owner,
                String description,
                @Nullable String sql,
                List<ColumnDescriptor> attachedTo,
                Runnable drop) {
            Set<Dependencies.Target> targets = Dependencies.of(sql, schema);
            if (sql != null && !targets.isEmpty()) {
                Set<String> columns =
                        new HashSet<>(StoredExpressions.columns(Parser.parseExpression(sql)));
                attachedTo.stream()
                        .filter(column -> !column.isHidden())
                        .forEach(column -> columns.add(column.name()));
                found.add(new ExpressionUse(owner, description, columns, targets, drop));
            }
        }

        private void dropExpression(TableDescriptor table, ColumnDescriptor column) {
            TableDescriptor now = session.changes().known().table(table.oid());
            if (now == null || now.positionOf(column.id()) < 0) {
                return;
            }
            String name = now.columns().get(now.positionOf(column.id())).name();
            if (column.isGenerated()) {
                TableChanges.dropColumn(name, now, session);
            } else {
                ColumnChanges.changeDefault(name, null, now, session);
            }
        }

        private void change(TableDescriptor table, UnaryOperator<TableDescriptor> change) {
            TableDescriptor now = session.changes().known().table(table.oid());
            if (now != null) {
                session.changes().put(change.apply(now));
            }
        }

        private static List<CheckDescriptor> without(
                List<CheckDescriptor> checks, CheckDescriptor check) {
            return checks.stream().filter(each -> each.oid() != check.oid()).toList();
        }

        private static TableDescriptor without(TableDescriptor table, IndexDescriptor index) {
            return table.withSecondary(
                            table.secondary().stream()
                                    .filter(each -> each.oid() != index.oid())
                                    .toList())
                    .withoutUnusedColumns();
        }

        private static void refuse(String user) {
            throw DdlErrors.unsupported("DROP … CASCADE of what " + user + " uses", 0);
        }
    }
}
