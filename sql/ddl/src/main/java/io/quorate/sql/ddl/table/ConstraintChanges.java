package io.quorate.sql.ddl.table;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.NotNullDescriptor;
import io.quorate.sql.catalog.part.Validity;
import io.quorate.sql.ddl.backfill.Backfill;
import io.quorate.sql.ddl.drop.Cascade;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.trigger.TriggerChanges;
import io.quorate.sql.exec.RowConversion;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.build.Expressions;
import io.quorate.sql.parse.ast.build.Statements;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// ALTER TABLE … ADD, VALIDATE, DROP and RENAME CONSTRAINT.
public final class ConstraintChanges {
    private final IndexChanges indexes;

    ConstraintChanges(IndexChanges indexes) {
        this.indexes = indexes;
    }

    void add(
            AlterAction.AddConstraint add,
            TableBuilder builder,
            TableDescriptor table,
            DdlSession session) {
        if (add.constraint() instanceof Constraint.Key key && key.usingIndex() != null) {
            IndexDescriptor index = IndexAdoption.find(key, key.usingIndex(), table, session);

            indexes.adopt(key, index, table, session);
            return;
        }
        if (add.constraint() instanceof Constraint.Key key && key.primary()) {
            IndexChanges.refuseSecondPrimaryKey(table, key.position());
        }
        if (add.constraint().name() != null) {
            boolean hasIndex =
                    add.constraint() instanceof Constraint.Key
                            || add.constraint() instanceof Constraint.Exclude;
            refuseTaken(table, add.constraint().name().text(), hasIndex);
        }
        if (add.constraint() instanceof Constraint.Exclude exclude) {
            new ExclusionChanges(indexes, session).add(exclude, table);
            return;
        }
        builder.constraint(add.constraint());
        for (TableBuilder.Key key : builder.keys()) {
            PartitionKeys.checkKey(table, key.primary() ? "PRIMARY KEY" : "UNIQUE", key.columns());
            addKey(builder, key, table, session);
        }
        if (add.constraint() instanceof Constraint.Check check) {
            addChecks(builder, !check.notValid(), table, session);
        }
        if (add.constraint() instanceof Constraint.ForeignKey key) {
            addReference(key, builder, table, session);
        }
    }

    /// Existing rows must refer to something, unless the constraint is NOT VALID.
    private static void addReference(
            Constraint.ForeignKey written,
            TableBuilder builder,
            TableDescriptor found,
            DdlSession session) {
        SchemaTransaction changes = session.changes();
        TableDescriptor target = ForeignKeys.referenced(written, found, changes.known(), session);
        if (written.notValid() && !written.notEnforced() && found.hasPartitionKey()) {
            throw new QuorateException(
                            changes.known().has(Difference.NEWER_FEATURES)
                                    ? ErrorCode.FEATURE_NOT_SUPPORTED
                                    : ErrorCode.WRONG_OBJECT_TYPE,
                            "cannot add NOT VALID foreign key on partitioned table \""
                                    + found.name()
                                    + "\" referencing relation \""
                                    + target.name()
                                    + "\"")
                    .withDetail("This feature is not yet supported on partitioned tables.");
        }
        changes.lock(
                DdlLock.EXTEND,
                Stream.concat(
                                Stream.of(found),
                                Hierarchy.withPartitions(target, changes.known()).stream())
                        .toList());
        TableDescriptor table = TableChanges.current(changes, found);
        List<ForeignKeyDescriptor> keys = new ArrayList<>(table.foreignKeys());
        for (ForeignKeyDescriptor key : builder.buildReferences(table, changes.known())) {
            if (!written.notValid() && Backfill.hasRows(table, changes)) {
                ForeignKeys.validate(key, table, TableChanges.current(changes, target), session);
            }
            keys.add(key.withValidated(!written.notValid()));
        }
        changes.put(table.withForeignKeys(keys));
    }

    void addKey(
            TableBuilder builder, TableBuilder.Key key, TableDescriptor table, DdlSession session) {
        Name name = key.name();
        if (name != null) {
            refuseTaken(table, name.text(), true);
        }
        if (key.primary()) {
            indexes.addPrimaryKey(builder, key, table, session);
        } else {
            indexes.addUnique(builder, key, table, session);
        }
    }

    /// @param validates whether existing rows must fulfil the new checks
    private static void addChecks(
            TableBuilder builder, boolean validates, TableDescriptor found, DdlSession session) {

        SchemaTransaction changes = session.changes();
        changes.lock(DdlLock.ALTER, found);
        TableDescriptor table = TableChanges.current(changes, found);

        List<CheckDescriptor> checks = new ArrayList<>(table.checks());
        for (CheckDescriptor check : builder.buildChecks(table)) {
            refuseTaken(table, check.name());
            if (validates && check.isEnforced()) {
                validate(check, table, session::firstRowAsCaller);
            }
            checks.add(check.withValidated(validates));
        }
        changes.put(builder.withNoInherit(table.withChecks(checks)));
    }

    /// VALIDATE CONSTRAINT. Writers have obeyed the constraint since it was added, so they go on
    /// while one snapshot is checked.
    static void validate(String name, TableDescriptor found, DdlSession session) {
        SchemaTransaction changes = session.changes();
        changes.lock(DdlLock.ONLINE, found);
        TableDescriptor table = TableChanges.current(changes, found);
        String shown = "constraint \"" + name + "\" of relation \"" + table.name() + "\"";
        if (!table.hasConstraint(name)) {
            throw new QuorateException(ErrorCode.UNDEFINED_OBJECT, shown + " does not exist");
        }
        if (table.indexes().stream().anyMatch(index -> name.equals(index.constraint()))) {
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE,
                    shown + " is not a foreign key or check constraint");
        }
        if (table.hasNotEnforced(name)) {
            throw new QuorateException(
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "cannot validate NOT ENFORCED constraint");
        }
        NotNullDescriptor notNull = table.notNullNamed(name);
        if (notNull != null) {
            ColumnChanges.validateNotNull(table.columnOf(notNull), table, session);
            return;
        }
        List<CheckDescriptor> checks = new ArrayList<>(table.checks());
        checks.replaceAll(check -> {
            if (check.validated() || !check.name().equals(name)) {
                return check;
            }
            validate(check, table, session);
            return check.withValidated(true);
        });
        List<ForeignKeyDescriptor> keys = new ArrayList<>(table.foreignKeys());
        keys.replaceAll(key -> {
            if (key.validated() || !key.name().equals(name)) {
                return key;
            }
            TableDescriptor referenced =
                    Check.present(
                            changes.known().table(key.referencedTable()),
                            "a referenced table exists");
            ForeignKeys.validate(key, table, referenced, session);
            return key.withValidated(true);
        });
        if (!checks.equals(table.checks()) || !keys.equals(table.foreignKeys())) {
            changes.put(table.withChecks(checks).withForeignKeys(keys).compatibleWith(table));
        }
    }

    /// Throws 23514 if a row of the table itself violates a stored check, which runs as the table's owner.
    public static void validate(CheckDescriptor check, TableDescriptor table, DdlSession session) {
        validate(check, table, query -> session.firstRow(table.oid(), query));
    }

    private static void validate(
            CheckDescriptor check,
            TableDescriptor table,
            Function<Query, @Nullable Object @Nullable []> firstRow) {
        Query violations =
                Statements.anyRow(
                        Relations.ownRows(table, null),
                        Expressions.not(Parser.parseExpression(check.expressionSql())));
        if (firstRow.apply(violations) != null) {
            throw RowConversion.isViolated(table, check.name());
        }
    }

    static void drop(AlterAction.DropConstraint drop, TableDescriptor found, DdlSession session) {
        String name = drop.name().text();
        new TriggerChanges(session).refuseDropConstraint(name, found);
        if (!found.hasConstraint(name)) {
            String message =
                    "constraint \""
                            + name
                            + "\" of relation \""
                            + found.name()
                            + "\" does not exist";
            if (!drop.ifExists()) {
                throw new QuorateException(ErrorCode.UNDEFINED_OBJECT, message);
            }
            session.notice("00000", message + ", skipping");
            return;
        }
        Cascade.drop(
                new CommentTarget(CommentTarget.CONSTRAINT, oidOf(name, found), 0),
                drop.cascade(),
                session);
    }

    /// ALTER CONSTRAINT, which only foreign keys have.
    static void alter(
            AlterAction.AlterConstraint alter, TableDescriptor found, DdlSession session) {
        String name = alter.name().text();
        String shown = "constraint \"" + name + "\" of relation \"" + found.name() + "\"";
        if (!found.hasConstraint(name)) {
            throw new QuorateException(ErrorCode.UNDEFINED_OBJECT, shown + " does not exist");
        }
        if (found.notNullNamed(name) != null) {
            throw DdlErrors.unsupported("altering a NOT NULL constraint", alter.position());
        }
        if (found.foreignKeys().stream().noneMatch(key -> key.name().equals(name))) {
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE,
                    alter.enforced() != null && alter.deferral() == null
                            ? "cannot alter enforceability of " + shown
                            : shown + " is not a foreign key constraint");
        }
        session.changes().lock(DdlLock.ALTER, found);
        TableDescriptor table = TableChanges.current(session.changes(), found);
        List<ForeignKeyDescriptor> keys = new ArrayList<>(table.foreignKeys());
        keys.replaceAll(key -> key.name().equals(name) ? altered(key, alter, table, session) : key);
        session.changes().put(TableChanges.current(session.changes(), table).withForeignKeys(keys));
    }

    /// Applies ALTER CONSTRAINT to a key. One that becomes enforced is checked against all rows.
    private static ForeignKeyDescriptor altered(
            ForeignKeyDescriptor old,
            AlterAction.AlterConstraint alter,
            TableDescriptor table,
            DdlSession session) {
        Constraint.Deferral deferral = alter.deferral();
        ForeignKeyDescriptor key =
                deferral == null ? old : old.withDeferral(TableBuilder.deferral(deferral));
        Boolean enforced = alter.enforced();
        if (enforced == null || enforced == key.isEnforced()) {
            return key;
        }
        SchemaTransaction changes = session.changes();
        TableDescriptor target =
                Check.present(
                        changes.known().table(key.referencedTable()), "a referenced table exists");
        List<TableDescriptor> referenced = Hierarchy.withPartitions(target, changes.known());
        changes.lock(DdlLock.EXTEND, referenced);
        if (!enforced) {
            referenced.forEach(each -> session.refusePending(each, "ALTER TABLE"));
            return key.withValidity(Validity.NOT_ENFORCED);
        }
        ForeignKeyDescriptor valid = key.withValidity(Validity.VALID);
        ForeignKeys.checkTypes(valid, table, TableChanges.current(changes, target));
        ForeignKeys.validate(valid, table, TableChanges.current(changes, target), session);
        return valid;
    }

    /// The index behind a key goes by the key's name.
    static void rename(
            AlterAction.RenameConstraint rename, TableDescriptor found, DdlSession session) {
        String from = rename.from().text();
        String to = rename.to().text();
        if (!found.hasConstraint(from)) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_OBJECT,
                    "constraint \""
                            + from
                            + "\" for table \""
                            + found.name()
                            + "\" does not exist");
        }
        SchemaTransaction changes = session.changes();
        boolean isKey = found.indexes().stream().anyMatch(index -> from.equals(index.constraint()));
        if (isKey && changes.known().isTaken(found.schema(), to)) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_TABLE, "relation \"" + to + "\" already exists");
        }
        refuseTaken(found, to);
        changes.lock(DdlLock.ALTER, found);
        TableDescriptor table = TableChanges.current(changes, found);
        NotNullDescriptor notNull = table.notNullNamed(from);
        if (notNull != null) {
            changes.put(table.withNotNull(notNull.withName(to)));
            return;
        }
        // Older tables can have several constraints of one name, and only one is renamed.
        long oid = oidOf(from, table);
        List<CheckDescriptor> checks = new ArrayList<>(table.checks());
        checks.replaceAll(check -> check.oid() == oid ? check.withName(to) : check);
        List<ForeignKeyDescriptor> keys = new ArrayList<>(table.foreignKeys());
        keys.replaceAll(key -> key.oid() == oid ? key.withName(to) : key);
        TableDescriptor renamed = isKey ? renamedIndex(table, from, to) : table;
        changes.put(renamed.withChecks(checks).withForeignKeys(keys));
    }

    /// With the index of that name, and the constraint it serves, under another name.
    public static TableDescriptor renamedIndex(TableDescriptor table, String from, String to) {
        IndexDescriptor primary = table.primary();
        TableDescriptor renamed =
                primary.name().equals(from) ? table.withPrimary(primary.withName(to)) : table;
        List<IndexDescriptor> secondary = new ArrayList<>(table.secondary());
        secondary.replaceAll(index -> index.name().equals(from) ? index.withName(to) : index);
        return renamed.withSecondary(secondary);
    }

    /// Checks the name of a new constraint. As in PostgreSQL, a clash of its index is reported first.
    private static void refuseTaken(TableDescriptor table, String name, boolean hasIndex) {
        if (hasIndex
                && table.indexes().stream().anyMatch(index -> name.equals(index.constraint()))) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_TABLE, "relation \"" + name + "\" already exists");
        }
        refuseTaken(table, name);
    }

    /// Throws 42710 if two constraints of a new table have one name.
    public static void refuseRepeatedNames(TableDescriptor table) {
        Set<String> names = new HashSet<>();
        for (CheckDescriptor check : table.checks()) {
            if (!names.add(check.name())) {
                throw new QuorateException(
                        ErrorCode.DUPLICATE_OBJECT,
                        "check constraint \"" + check.name() + "\" already exists");
            }
        }
        Stream.concat(
                        table.indexes().stream()
                                .flatMap(index -> Stream.ofNullable(index.constraint())),
                        table.foreignKeys().stream().map(ForeignKeyDescriptor::name))
                .forEach(name -> {
                    if (!names.add(name)) {
                        throw taken(table, name);
                    }
                });
    }

    /// Throws 42710 if the table has a constraint of this name.
    public static void refuseTaken(TableDescriptor table, String name) {
        if (table.hasConstraint(name)) {
            throw taken(table, name);
        }
    }

    static QuorateException taken(TableDescriptor table, String name) {
        return new QuorateException(
                ErrorCode.DUPLICATE_OBJECT,
                "constraint \"" + name + "\" for relation \"" + table.name() + "\" already exists");
    }

    /// 0 if the table has no constraint of that name.
    public static long oidOf(String constraint, TableDescriptor table) {
        return constraintsOf(table).getOrDefault(constraint, 0L);
    }

    public static Map<String, Long> constraintsOf(TableDescriptor table) {
        Map<String, Long> oids = new LinkedHashMap<>();
        table.checks().forEach(check -> oids.put(check.name(), check.oid()));
        table.notNulls().forEach(each -> oids.put(each.name(), each.oid()));
        table.foreignKeys().forEach(key -> oids.put(key.name(), key.oid()));
        table.indexes().stream()
                .filter(index -> index.constraint() != null)
                .forEach(index -> oids.put(index.name(), index.oid()));
        return oids;
    }
}
