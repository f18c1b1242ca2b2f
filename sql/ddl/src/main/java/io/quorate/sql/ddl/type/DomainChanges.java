package io.quorate.sql.ddl.type;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.ErrorObject;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.TypeDescriptor.DomainType;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.resolve.UserTypes;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.EmbeddedTypes;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.schema.StoredExpressions;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.ObjectStatement.AlterDomain;
import io.quorate.sql.parse.ast.ObjectStatement.DomainAction;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.build.Expressions;
import io.quorate.sql.parse.ast.build.Statements;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.stored.CollationNames;
import io.quorate.sql.type.collation.Collation;
import io.quorate.tso.api.ClusterMeta;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;

/// ALTER DOMAIN. What a domain newly asks for must be true of the columns that are of it.
public final class DomainChanges {
    private final ClusterMeta meta;

    public DomainChanges(ClusterMeta meta) {
        this.meta = meta;
    }

    public void apply(AlterDomain alter, DdlSession session) {
        SchemaTransaction changes = session.changes();
        DomainType found = domain(alter.name(), changes.known(), session);
        changes.lock(DdlLock.ALTER, usersOf(found, changes.known()));
        DomainType domain = domain(alter.name(), changes.known(), session);
        changes.put(
                switch (alter.action()) {
                    case DomainAction.SetDefault set ->
                            domain.withDefault(
                                    session.definitions()
                                            .defaultValue(
                                                    set.value(), domain.name(), domain.type()));
                    case DomainAction.DropDefault _ -> domain.withDefault(null);
                    case DomainAction.SetNotNull _ -> {
                        refuse(
                                domain,
                                column -> Expressions.isNull(Expressions.column(column.name())),
                                ErrorCode.NOT_NULL_VIOLATION,
                                "contains null values",
                                session);
                        yield domain.withNotNull(true);
                    }
                    case DomainAction.DropNotNull _ -> domain.withNotNull(false);
                    case DomainAction.AddConstraint add ->
                            withConstraint(domain, add.constraint(), session);
                    case DomainAction.DropConstraint drop -> without(domain, drop, session);
                    case DomainAction.ValidateConstraint validate ->
                            validated(domain, validate.name(), session);
                });
    }

    private static DomainType domain(QualifiedName name, Schema schema, DdlSession session) {
        TypeDescriptor type = UserTypes.find(name, schema, session);
        if (type == null) {
            throw UserTypes.missing(name);
        }
        if (!(type instanceof DomainType domain)) {
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE, "\"" + name.last() + "\" is not a domain");
        }
        return domain;
    }

    private static List<TableDescriptor> usersOf(DomainType domain, Schema schema) {
        return candidates(domain, schema).stream()
                .filter(table ->
                        table.columns().stream().anyMatch(column -> isOf(column, domain, schema)))
                .toList();
    }

    /// The tables that may store values of the domain, also inside other types, in order of oid.
    private static List<TableDescriptor> candidates(DomainType domain, Schema schema) {
        Map<Long, CatalogObject> found = new TreeMap<>();
        Deque<CatalogObject> pending = new ArrayDeque<>(List.of(domain));
        while (!pending.isEmpty()) {
            CatalogObject used = pending.remove();
            for (CatalogObject user : schema.referrersOf(used)) {
                boolean hasValues =
                        used instanceof TypeDescriptor
                                || EmbeddedTypes.in(user).contains(used.oid());
                if (hasValues && found.putIfAbsent(user.oid(), user) == null) {
                    pending.add(user);
                }
            }
        }
        return found.values().stream()
                .filter(TableDescriptor.class::isInstance)
                .map(TableDescriptor.class::cast)
                .toList();
    }

    private static boolean isOf(ColumnDescriptor column, DomainType domain, Schema schema) {
        DomainType own = schema.domain(column.domain());
        return own != null
                && own.chain(schema).stream().anyMatch(each -> each.oid() == domain.oid());
    }

    /// Throws where a column of the domain has a value that satisfies a condition.
    ///
    /// @param condition over the column's table
    /// @param what the message says of the column
    private static void refuse(
            DomainType domain,
            Function<ColumnDescriptor, Expression> condition,
            ErrorCode code,
            String what,
            DdlSession session) {
        refuseInsideColumns(domain, session.changes().known());
        for (TableDescriptor table : usersOf(domain, session.changes().known())) {
            for (ColumnDescriptor column : table.columns()) {
                boolean breaks =
                        isOf(column, domain, session.changes().known())
                                && session.firstRowAsCaller(
                                                Statements.anyRow(
                                                        Relations.ownRows(table, null),
                                                        condition.apply(column)))
                                        != null;
                if (breaks) {
                    throw new QuorateException(
                                    code,
                                    "column \""
                                            + column.name()
                                            + "\" of table \""
                                            + table.name()
                                            + "\" "
                                            + what)
                            .withObject(
                                    ErrorObject.ofColumn(
                                            table.schema(), table.name(), column.name()));
                }
            }
        }
    }

    /// As in PostgreSQL, the elements and fields of stored values are not validated.
    private static void refuseInsideColumns(DomainType domain, Schema schema) {
        for (TableDescriptor table : candidates(domain, schema)) {
            for (ColumnDescriptor column : table.visibleColumns()) {
                if (DeclaredDomains.ofParts(column.type(), column.domain(), schema).stream()
                        .anyMatch(each -> each.oid() == domain.oid())) {
                    throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "cannot alter type \"%s\" because column \"%s.%s\" uses it"
                                    .formatted(domain.name(), table.name(), column.name()));
                }
            }
        }
    }

    private DomainType withConstraint(
            DomainType domain, Constraint constraint, DdlSession session) {
        if (!(constraint instanceof Constraint.Check check) || check.notEnforced()) {
            throw DdlErrors.unsupported("this constraint on a domain", constraint.position());
        }
        if (check.name() != null && hasCheck(domain, check.name())) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_OBJECT,
                    "constraint \""
                            + check.name().text()
                            + "\" for domain \""
                            + domain.name()
                            + "\" already exists");
        }
        String sql = session.definitions().domainCheck(check.condition(), domain.type());
        if (!check.notValid()) {
            validate(sql, domain, session);
        }
        List<CheckDescriptor> checks = new ArrayList<>(domain.checks());
        checks.add(
                new CheckDescriptor(
                                meta.allocateIds(1),
                                UserTypes.checkName(check.name(), domain.name(), checks),
                                sql)
                        .withValidated(!check.notValid()));
        return domain.withChecks(checks);
    }

    private static DomainType validated(DomainType domain, Name name, DdlSession session) {
        if (!hasCheck(domain, name)) {
            throw missing(domain, name);
        }
        List<CheckDescriptor> checks = new ArrayList<>(domain.checks());
        checks.replaceAll(check -> {
            if (check.validated() || !check.name().equals(name.text())) {
                return check;
            }
            revalidate(check.expressionSql(), domain, session);
            return check.withValidated(true);
        });
        return domain.withChecks(checks);
    }

    /// Validates a stored check of the domain. It runs as the domain's owner, who has chosen its
    /// routines, and is given only the values of the domain from other roles' tables.
    public static void revalidate(String sql, DomainType domain, DdlSession session) {
        session.changes().lock(DdlLock.ALTER, usersOf(domain, session.changes().known()));
        session.actAsOwnerOf(domain.oid(), () -> validate(sql, domain, session));
    }

    private static void validate(String sql, DomainType domain, DdlSession session) {
        refuse(
                domain,
                column -> Expressions.not(over(column, sql, domain, session.changes().known())),
                ErrorCode.CHECK_VIOLATION,
                "contains values that violate the new constraint",
                session);
    }

    /// A check with a column in the place of `VALUE`.
    private static Expression over(
            ColumnDescriptor column, String sql, DomainType domain, Schema schema) {
        Collation wanted =
                Objects.requireNonNullElse(domain.collationOfValue(schema), Collation.DEFAULT);
        if (!Collations.differ(
                column.type(), domain.collationOfValue(schema), column.collation(), schema)) {
            return Parser.parseExpression(
                    StoredExpressions.withColumnRenamed(sql, "value", column.name()));
        }
        // The subquery makes the collation implicit, so that COLLATE in the check still decides.
        Expression value =
                Parser.parseExpression(
                        "(SELECT %s COLLATE %s)"
                                .formatted(
                                        Identifiers.quote(column.name()),
                                        CollationNames.quoted(wanted, schema, List.of())));
        return Trees.rewrite(
                Parser.parseExpression(sql),
                node -> node instanceof Expression.ColumnReference ? value : node);
    }

    private static DomainType without(
            DomainType domain, DomainAction.DropConstraint drop, DdlSession session) {
        if (!hasCheck(domain, drop.name())) {
            QuorateException missing = missing(domain, drop.name());
            if (!drop.ifExists()) {
                throw missing;
            }
            session.notice("00000", missing.message() + ", skipping");
            return domain;
        }
        List<CheckDescriptor> checks = new ArrayList<>(domain.checks());
        checks.removeIf(check -> check.name().equals(drop.name().text()));
        return domain.withChecks(checks);
    }

    private static boolean hasCheck(DomainType domain, Name name) {
        return domain.checks().stream().anyMatch(check -> check.name().equals(name.text()));
    }

    private static QuorateException missing(DomainType domain, Name name) {
        return new QuorateException(
                ErrorCode.UNDEFINED_OBJECT,
                "constraint \""
                        + name.text()
                        + "\" of domain \""
                        + domain.name()
                        + "\" does not exist");
    }
}
