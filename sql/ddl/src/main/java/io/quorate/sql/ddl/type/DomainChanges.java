package io.quorate.sql.ddl.type;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.TypeDescriptor.DomainType;
import io.quorate.sql.catalog.dependency.Dependents;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.UserTypes;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.ObjectStatement.AlterDomain;
import io.quorate.sql.parse.ast.ObjectStatement.DomainAction;
import io.quorate.sql.parse.ast.QualifiedName;
import java.util.ArrayList;
import java.util.List;

/// ALTER DOMAIN. What a domain newly asks for must be true of the columns that are of it.
public final class DomainChanges {
    private DomainChanges() {}

    public static void apply(AlterDomain alter, DdlSession session) {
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
                        for (TableDescriptor table : validatedTables(domain, changes.known())) {
                            DomainValues.refuse(
                                    "value IS NULL",
                                    domain,
                                    table,
                                    ErrorCode.NOT_NULL_VIOLATION,
                                    "contains null values",
                                    session);
                        }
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
        return Dependents.storing(List.of(domain), schema).stream()
                .filter(table ->
                        table.columns().stream().anyMatch(column -> isOf(column, domain, schema)))
                .toList();
    }

    private static boolean isOf(ColumnDescriptor column, DomainType domain, Schema schema) {
        DomainType own = schema.domain(column.domain());
        return own != null
                && own.chain(schema).stream().anyMatch(each -> each.oid() == domain.oid());
    }

    /// Lists the tables whose rows a new constraint has to hold for. As in PostgreSQL, throws 0A000 if
    /// the domain is inside an array or row there.
    private static List<TableDescriptor> validatedTables(DomainType domain, Schema schema) {
        for (TableDescriptor table : Dependents.storing(List.of(domain), schema)) {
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
        return usersOf(domain, schema);
    }

    private static DomainType withConstraint(
            DomainType domain, Constraint constraint, DdlSession session) {
        if (!(constraint instanceof Constraint.Check check) || check.notEnforced()) {
            throw DdlErrors.unsupported("this constraint on a domain", constraint.position());
        }
        String name = UserTypes.checkName(check.name(), domain.name(), domain.checks());
        String sql = session.definitions().domainCheck(check.condition(), domain.type());
        if (!check.notValid()) {
            validate(sql, domain, session);
        }
        List<CheckDescriptor> checks = new ArrayList<>(domain.checks());
        checks.add(
                new CheckDescriptor(session.newId(), name, sql).withValidated(!check.notValid()));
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
            // The domain's owner has chosen the routines of a stored check.
            session.actAsOwnerOf(
                    domain.oid(), () -> validate(check.expressionSql(), domain, session));
            return check.withValidated(true);
        });
        return domain.withChecks(checks);
    }

    private static void validate(String sql, DomainType domain, DdlSession session) {
        validatedTables(domain, session.changes().known())
                .forEach(table -> DomainValues.validate(sql, domain, table, session));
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
