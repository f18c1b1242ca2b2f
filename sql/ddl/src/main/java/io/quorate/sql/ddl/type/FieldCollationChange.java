package io.quorate.sql.ddl.type;

import io.quorate.sql.access.Principal;
import io.quorate.sql.access.Securable;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.bind.DefinitionBinder;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor.DomainType;
import io.quorate.sql.catalog.dependency.Uses;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.ddl.backfill.Recomputation;
import io.quorate.sql.ddl.backfill.Recomputation.Purpose;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.type.TypeUsers.Reach;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/// Recomputes the generated columns, and validates the checks and partition bounds, that depend on
/// the collations of a row type's fields. [CompositeIndexes] rebuilds the indexes afterwards. Stored
/// values of the type need no conversion, because [RowTypeUsers] refuses a new sort order for them.
final class FieldCollationChange implements Recomputation.Cause {
    private final TableDescriptor changed;
    private final Schema before;
    private final DdlSession session;
    private final TypeUsers users;

    /// @param changed the table in which a column has a new collation
    /// @param before the schema as the statement found it
    FieldCollationChange(TableDescriptor changed, Schema before, DdlSession session) {
        this.changed = changed;
        this.before = before;
        this.session = session;
        users = new TypeUsers(List.of(changed), Reach.TYPES, schema());
    }

    void apply() {
        Set<Long> oids = new LinkedHashSet<>();
        for (TableDescriptor user : users.candidates(TableDescriptor.class)) {
            if (expressionsOf(user).anyMatch(sql -> usesRowType(sql, user))) {
                Hierarchy.withPartitions(user, schema()).forEach(each -> oids.add(each.oid()));
            }
        }
        new Recomputation(before, this, session).recompute(oids);
        users.candidates(DomainType.class).forEach(this::validate);
    }

    @Override
    public String description() {
        return "the new collation in " + session.described(changed);
    }

    @Override
    public boolean affects(Purpose purpose, String sql, TableDescriptor table) {
        if (purpose == Purpose.INDEX || !usesRowType(sql, table)) {
            return false;
        }
        Function<DefinitionBinder, Expr> binding = binder -> binder.bindKey(sql, table).value();
        return (purpose != Purpose.CHECK || isImmutable(binding))
                && (isNew(sql, table) || mayDiffer(sql, binding));
    }

    @Override
    public void authorize(TableDescriptor table) {
        Securable object = Securable.of(table);
        if (!session.principal().owns(object) && runsUserCode(table)) {
            refuse(object);
        }
    }

    private void validate(DomainType domain) {
        for (CheckDescriptor check : domain.checks()) {
            String sql = check.expressionSql();
            Function<DefinitionBinder, Expr> binding =
                    binder -> binder.bindDomainCheck(sql, domain);
            if (check.validated()
                    && (users.isAffected(domain.oid())
                            || TypeUsers.names(users::isAffected, sql, Reach.TYPES, schema()))
                    && isImmutable(binding)
                    && mayDiffer(sql, binding)) {
                Securable object = Securable.of(domain);
                if (!session.principal().owns(object)
                        && runsUserCode(sql, binding.apply(session.definitions()))) {
                    refuse(object);
                }
                DomainChanges.revalidate(sql, domain, session);
            }
        }
    }

    private boolean usesRowType(String sql, TableDescriptor table) {
        return users.computesWith(users::isAffected, sql, table);
    }

    /// Whether the statement itself has added the expression. It may then name a new field, which
    /// the former schema cannot bind.
    private boolean isNew(String sql, TableDescriptor table) {
        TableDescriptor old = before.table(table.oid());
        return old != null
                && Hierarchy.lineage(old, before).stream()
                        .flatMap(FieldCollationChange::expressionsOf)
                        .noneMatch(sql::equals);
    }

    /// Only an immutable check is validated. Stored rows may fail any other without this change.
    private boolean isImmutable(Function<DefinitionBinder, Expr> binding) {
        return Exprs.isImmutable(binding.apply(session.definitions()));
    }

    /// Whether an expression binds differently now, or calls a routine that uses the row type.
    private boolean mayDiffer(String sql, Function<DefinitionBinder, Expr> binding) {
        Expr now = binding.apply(session.definitions());
        return !now.equals(binding.apply(session.definitionsIn(before)))
                || (Exprs.callsRoutine(now)
                        && TypeUsers.names(this::isAffectedRoutine, sql, Reach.TYPES, schema()))
                || Exprs.any(now, this::passesRowToRoutine);
    }

    private boolean isAffectedRoutine(long oid) {
        return users.isAffected(oid) && schema().typeOrRowType(oid) == null;
    }

    /// A polymorphic routine can take the row type without naming it.
    private boolean passesRowToRoutine(Expr call) {
        return Exprs.callsItself(call, Callee::runsStatements)
                && call.children().stream()
                        .anyMatch(
                                argument -> TypeUsers.matches(users::isAffected, argument.type()));
    }

    /// Whether the table's expressions call routines or run the checks of domains.
    private boolean runsUserCode(TableDescriptor table) {
        List<String> expressions = new ArrayList<>();
        for (ColumnDescriptor column : table.columns()) {
            String sql = column.defaultSql();
            if (column.isGenerated() && sql != null) {
                if (column.domain() != 0
                        || !DeclaredDomains.ofParts(column.type(), 0, schema()).isEmpty()) {
                    return true;
                }
                expressions.add(sql);
            }
        }
        table.checks().forEach(check -> expressions.add(check.expressionSql()));
        Hierarchy.lineage(table, schema())
                .forEach(owner -> expressions.addAll(owner.partitionKeys()));
        return expressions.stream()
                .anyMatch(sql ->
                        runsUserCode(sql, session.definitions().bindKey(sql, table).value()));
    }

    /// The text is searched for routines, because the bound form lacks those that were inlined.
    private boolean runsUserCode(String sql, Expr bound) {
        return Uses.callRoutine(sql, schema())
                || Exprs.any(bound, Expr.DomainValue.class::isInstance);
    }

    /// Validation runs routines as the object's owner. Another role may have written them, and must
    /// not get those privileges by altering a table of its own.
    private void refuse(Securable object) {
        throw Principal.refusal("must be owner of %s %s".formatted(object.noun(), object.name()))
                .withDetail(
                        "It has to be validated for %s, which calls routines with its owner's privileges."
                                .formatted(description()))
                .withHint("Make the change as a member of both owners' roles, or as a superuser.");
    }

    /// Returns the partition keys, generated columns, index expressions and checks of a table.
    private static Stream<String> expressionsOf(TableDescriptor table) {
        return Stream.of(
                        table.partitionKeys().stream(),
                        table.columns().stream()
                                .filter(ColumnDescriptor::isGenerated)
                                .flatMap(column -> Stream.ofNullable(column.defaultSql())),
                        table.checks().stream().map(CheckDescriptor::expressionSql))
                .flatMap(each -> each);
    }

    private Schema schema() {
        return session.changes().known();
    }
}
