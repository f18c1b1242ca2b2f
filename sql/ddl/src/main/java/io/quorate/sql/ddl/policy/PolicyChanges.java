package io.quorate.sql.ddl.policy;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dependency.Uses;
import io.quorate.sql.catalog.part.PolicyDescriptor;
import io.quorate.sql.catalog.part.PolicyDescriptor.Command;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.part.RowSecurity;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.ObjectStatement.AlterPolicy;
import io.quorate.sql.parse.ast.ObjectStatement.CreatePolicy;
import io.quorate.sql.parse.ast.ObjectStatement.PolicyClauses;
import io.quorate.sql.parse.ast.ObjectStatement.RenamePolicy;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Changes the row-level security of a table. Each change waits for the table's writers and gives it a new
/// version, so no statement that begins after the commit runs with the old policies.
public final class PolicyChanges {
    private final CatalogSession session;
    private final SchemaTransaction changes;

    public PolicyChanges(CatalogSession session) {
        this.session = session;
        changes = session.changes();
    }

    public void create(CreatePolicy create) {
        Command command = Command.valueOf(create.command().toUpperCase(Locale.ROOT));
        PolicyClauses clauses = create.clauses();
        checkClauses(command, clauses, "WITH CHECK cannot be applied to SELECT or DELETE");
        List<Long> roles = roles(clauses.roles());
        TableDescriptor table =
                changes.takeOver(supported(ownedTable(create.table()), create.position()));
        PolicyDescriptor policy =
                new PolicyDescriptor(
                        changes.newId(),
                        create.name().text(),
                        command,
                        create.isPermissive(),
                        roles,
                        condition(clauses.using(), null, table),
                        condition(clauses.check(), null, table));
        refuseTaken(policy.name(), table);
        put(policy, table);
    }

    public void alter(AlterPolicy alter) {
        PolicyClauses clauses = alter.clauses();
        TableDescriptor table = changes.takeOver(ownedTable(alter.table()));
        PolicyDescriptor policy = require(alter.name().text(), table);
        checkClauses(policy.command(), clauses, "only USING expression allowed for SELECT, DELETE");
        put(
                policy.withRoles(
                                clauses.roles().isEmpty() ? policy.roles() : roles(clauses.roles()))
                        .withConditions(
                                condition(clauses.using(), policy.using(), table),
                                condition(clauses.check(), policy.check(), table)),
                table);
    }

    public void rename(RenamePolicy rename) {
        TableDescriptor table = changes.takeOver(ownedTable(rename.table()));
        refuseTaken(rename.newName().text(), table);
        put(require(rename.name().text(), table).withName(rename.newName().text()), table);
    }

    /// Its name is that of a table and a policy.
    public void drop(ObjectStatement.Drop drop) {
        QualifiedName name = drop.names().getFirst();
        Relation relation = Relations.find(tableIn(name), session);
        if (drop.ifExists()
                && !(relation instanceof TableDescriptor table
                        && table.rowSecurity().policy(name.last()) != null)) {
            String skipping =
                    "relation \""
                            + String.join(".", name.qualifier())
                            + "\" does not exist, skipping";
            session.notice(
                    "00000",
                    relation == null ? skipping : "policy \"" + name.last() + "\" for " + skipping);
            return;
        }
        long oid = oidOf(name);
        TableDescriptor table = changes.takeOver(ownedTable(tableIn(name)));
        changes.put(table.withRowSecurity(table.rowSecurity().without(oid)));
    }

    /// Throws unless the session's role owns the policy's table.
    ///
    /// @param name of a table and a policy
    public long oidOf(QualifiedName name) {
        Relation relation = Relations.requireUsable(tableIn(name), session);
        long oid = require(name.last(), relation).oid();
        session.principal()
                .requireOwner(
                        new Securable(
                                RightsDescriptor.Kind.TABLE,
                                relation.oid(),
                                "relation",
                                relation.schema(),
                                relation.name()));
        return oid;
    }

    /// Partitions and inheritors keep their own setting.
    public void set(AlterAction.SetRowSecurity action, TableDescriptor found) {
        RowSecurity before = found.rowSecurity();
        if (action.isOn() == (action.isAboutOwner() ? before.isForced() : before.isEnabled())) {
            return;
        }
        TableDescriptor table = changes.takeOver(supported(found, action.position()));
        RowSecurity old = table.rowSecurity();
        changes.put(
                table.withRowSecurity(
                        action.isAboutOwner()
                                ? new RowSecurity(old.isEnabled(), action.isOn(), old.policies())
                                : new RowSecurity(action.isOn(), old.isForced(), old.policies())));
    }

    /// For DROP OWNED: takes a role out of the database's policies, and drops those that have no other.
    public void removeRole(long role) {
        for (TableDescriptor found : List.copyOf(changes.known().tables())) {
            if (found.rowSecurity().policies().stream()
                    .noneMatch(each -> each.roles().contains(role))) {
                continue;
            }
            TableDescriptor table = changes.takeOver(found);
            RowSecurity security = table.rowSecurity();
            for (PolicyDescriptor policy : table.rowSecurity().policies()) {
                List<Long> others = policy.roles().stream().filter(each -> each != role).toList();
                security =
                        others.isEmpty()
                                ? security.without(policy.oid())
                                : security.with(policy.withRoles(others));
            }
            changes.put(table.withRowSecurity(security));
        }
    }

    /// @param noCheck the message for a WITH CHECK that the command cannot have
    private static void checkClauses(Command command, PolicyClauses clauses, String noCheck) {
        if ((command == Command.SELECT || command == Command.DELETE) && clauses.check() != null) {
            throw new QuorateException(ErrorCode.SYNTAX_ERROR, noCheck);
        }
        if (command == Command.INSERT && clauses.using() != null) {
            throw new QuorateException(
                    ErrorCode.SYNTAX_ERROR, "only WITH CHECK expression allowed for INSERT");
        }
    }

    private List<Long> roles(List<Name> names) {
        List<Long> roles = new ArrayList<>();
        for (Name name : names) {
            if (name.text().equals("public")) {
                if (names.size() > 1) {
                    session.warn("22023", "ignoring specified roles other than PUBLIC");
                }
                return List.of(RightsDescriptor.PUBLIC);
            }
            roles.add(RoleDirectory.resolve(name, changes.known(), session.principal()).oid());
        }
        return roles.isEmpty() ? List.of(RightsDescriptor.PUBLIC) : roles;
    }

    private @Nullable StoredQuery condition(
            @Nullable Expression written, @Nullable StoredQuery otherwise, TableDescriptor table) {
        if (written == null) {
            return otherwise;
        }
        StoredQuery stored = session.definitions().policyCondition(written, table);
        if (Uses.of(stored, changes.known()).stream()
                .anyMatch(target -> changes.temporary().hasRelation(target.object()))) {
            throw DdlErrors.unsupported("a temporary object in a policy", written.position());
        }
        return stored;
    }

    private TableDescriptor supported(TableDescriptor table, int position) {
        if (changes.temporary().has(table)) {
            throw DdlErrors.unsupported("row-level security on a temporary table", position);
        }
        return table;
    }

    private TableDescriptor ownedTable(QualifiedName name) {
        Relation relation = Relations.requireUsable(name, session);
        session.principal().requireOwner(Securable.of(relation));
        if (relation instanceof SystemView) {
            throw Principal.refusal(
                    "permission denied: \"" + relation.name() + "\" is a system catalog");
        }
        if (!(relation instanceof TableDescriptor table) || table.query() != null) {
            throw DdlErrors.notA(ObjectKind.TABLE, relation.name());
        }
        return table;
    }

    private static QualifiedName tableIn(QualifiedName policy) {
        return new QualifiedName(policy.qualifier(), policy.position());
    }

    private void put(PolicyDescriptor policy, TableDescriptor table) {
        changes.put(table.withRowSecurity(table.rowSecurity().with(policy)));
    }

    private static PolicyDescriptor require(String name, Relation relation) {
        PolicyDescriptor policy =
                relation instanceof TableDescriptor table ? table.rowSecurity().policy(name) : null;
        if (policy == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_OBJECT, described(name, relation) + " does not exist");
        }
        return policy;
    }

    private static void refuseTaken(String name, TableDescriptor table) {
        if (table.rowSecurity().policy(name) != null) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_OBJECT, described(name, table) + " already exists");
        }
    }

    private static String described(String policy, Relation relation) {
        return "policy \"" + policy + "\" for table \"" + relation.name() + "\"";
    }
}
