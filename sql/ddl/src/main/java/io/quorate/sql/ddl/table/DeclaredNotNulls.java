package io.quorate.sql.ddl.table;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.part.NotNullDescriptor;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.ddl.schema.NotNullNames;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.TableStatement.ColumnDefinition;
import io.quorate.sql.parse.ast.TableStatement.TableConstraint;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The NOT NULL constraints that a statement declares for one table. Once the flags of the columns are set, it gives the
/// constraints their names, if the database keeps those.
public final class DeclaredNotNulls {
    private record Declared(String column, @Nullable String name, boolean noInherit) {}

    private final List<Declared> declared = new ArrayList<>();

    public DeclaredNotNulls add(TableStatement.TableElement element) {
        switch (element) {
            case ColumnDefinition column ->
                    column.constraints().forEach(each -> add(each, List.of(column.name())));
            case TableConstraint written ->
                    add(
                            written.constraint(),
                            written.constraint() instanceof Constraint.Key key
                                    ? key.columns()
                                    : List.of());
            case TableStatement.Like _ -> {}
        }
        return this;
    }

    private void add(Constraint constraint, List<Name> columns) {
        switch (constraint) {
            case Constraint.NotNull written -> add(columns.getFirst(), written.name(), false);
            case Constraint.NotNullOn written ->
                    add(
                            columns.isEmpty() ? columnOf(written) : columns.getFirst(),
                            written.name(),
                            written.noInherit());
            case Constraint.Identity _ -> add(columns.getFirst(), null, false);
            case Constraint.Key key when key.primary() ->
                    columns.forEach(column -> add(column, null, false));
            default -> {}
        }
    }

    public DeclaredNotNulls add(Name column, @Nullable Name name, boolean noInherit) {
        declared.add(new Declared(column.text(), name == null ? null : name.text(), noInherit));
        return this;
    }

    /// LIKE copies the names.
    void addAllOf(TableDescriptor source) {
        source.notNulls()
                .forEach(each ->
                        declared.add(
                                new Declared(
                                        source.columnOf(each).name(),
                                        each.name(),
                                        each.noInherit())));
    }

    public static Name columnOf(Constraint.NotNullOn ofTable) {
        return Check.present(ofTable.column(), "a table constraint names its column");
    }

    /// Returns the columns whose declarations all say NO INHERIT.
    public Set<String> noInheritColumns() {
        Set<String> columns = new HashSet<>();
        declared.stream().filter(Declared::noInherit).forEach(each -> columns.add(each.column()));
        declared.stream()
                .filter(each -> !each.noInherit())
                .forEach(each -> columns.remove(each.column()));
        return columns;
    }

    /// Stores the constraints. That of a column whose flag is not set is NOT VALID.
    public void applyTo(TableDescriptor found, CatalogSession session) {
        SchemaTransaction changes = session.changes();
        if (declared.isEmpty()) {
            return;
        }
        TableDescriptor table = changes.current(found);
        if (!changes.known().has(Difference.NAMED_NOT_NULL)) {
            declared.forEach(each -> requirePlain(each, table));
            return;
        }
        declared.stream()
                .filter(Declared::noInherit)
                .forEach(each -> checkNoInherit(each.column(), table, changes.known()));
        Set<String> columns = new HashSet<>();
        Map<String, String> names = new HashMap<>();
        for (Declared each : declared) {
            columns.add(each.column());
            if (each.name() != null && !each.name().equals(names.get(each.column()))) {
                checkName(each.name(), each.column(), table, names);
                names.put(each.column(), each.name());
            }
        }
        new NotNullNames(changes).complete(table, columns, noInheritColumns(), names);
    }

    /// Throws 0A000 for a constraint that says more than the flag of its column can hold.
    private static void requirePlain(Declared declared, TableDescriptor table) {
        if (declared.noInherit() || !ColumnChanges.columnOf(table, declared.column()).notNull()) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "NOT NULL on column \"%s\" is %s, which needs POSTGRES_VERSION 18"
                                    .formatted(
                                            declared.column(),
                                            declared.noInherit() ? "NO INHERIT" : "NOT VALID"))
                    .withHint(
                            "Run ALTER DATABASE with POSTGRES_VERSION 18, or write a CHECK constraint.");
        }
    }

    /// Throws unless the column's one constraint can be NO INHERIT.
    private void checkNoInherit(String column, TableDescriptor table, Schema schema) {
        if (table.isPartitioned()) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "not-null constraints on partitioned tables cannot be NO INHERIT");
        }
        if (!noInheritColumns().contains(column)) {
            throw new QuorateException(
                    ErrorCode.SYNTAX_ERROR,
                    "conflicting NO INHERIT declaration for not-null constraint on column \"%s\""
                            .formatted(column));
        }
        NotNullDescriptor known = table.notNullOn(column);
        if (known != null && !known.noInherit()) {
            throw NotNullNames.inheritanceConflict(known, table);
        }
        if (!Hierarchy.notNullsAbove(column, table, schema).isEmpty()) {
            throw new QuorateException(
                            ErrorCode.DATATYPE_MISMATCH,
                            "cannot define not-null constraint with NO INHERIT on column \"%s\""
                                    .formatted(column))
                    .withDetail("The column has an inherited not-null constraint.");
        }
    }

    /// @param earlier by column, the statement's names so far
    private static void checkName(
            String name, String column, TableDescriptor table, Map<String, String> earlier) {
        NotNullDescriptor known = table.notNullOn(column);
        String other = known == null ? earlier.get(column) : known.name();
        if (other != null && !other.equals(name)) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "cannot create not-null constraint \"%s\" on column \"%s\" of table \"%s\""
                                    .formatted(name, column, table.name()))
                    .withDetail(
                            "A not-null constraint named \"%s\" already exists for this column."
                                    .formatted(other));
        }
        if (other == null && (table.hasConstraint(name) || earlier.containsValue(name))) {
            throw ConstraintChanges.taken(table, name);
        }
    }
}
