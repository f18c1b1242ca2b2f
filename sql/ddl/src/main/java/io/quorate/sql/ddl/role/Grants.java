package io.quorate.sql.ddl.role;

import io.quorate.sql.access.Acls;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Grant;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.parse.ast.RoleStatement.GrantRights;
import io.quorate.sql.parse.ast.RoleStatement.Privilege;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// One GRANT or REVOKE of privileges. A role grants what it holds WITH GRANT OPTION, and revokes what it granted.
public final class Grants {
    private final GrantRights statement;
    private final DdlSession session;

    public Grants(GrantRights statement, DdlSession session) {
        this.statement = statement;
        this.session = session;
    }

    void run() {
        if (statement.kind() == ObjectKind.LARGE_OBJECT) {
            new LargeObjectChanges(session).grant(statement);
        } else {
            run(GrantTargets.objects(statement, session));
        }
    }

    /// @param objects what the statement names
    public void run(List<Securable> objects) {
        SchemaTransaction changes = session.changes();
        List<Long> grantees = GrantTargets.grantees(statement, session);
        for (Securable object : objects) {
            Schema schema = changes.known();
            Map<Integer, Set<Right>> wanted = wanted(object, schema);
            long owner = Acls.owner(schema, object.oid());
            List<Grant> before = Acls.grants(schema, object);
            AclEditor acl = new AclEditor(before, owner, schema);
            wanted.forEach((column, rights) -> change(object, column, rights, grantees, acl));
            if (!acl.grants().equals(before) || session.principal().owns(object)) {
                changes.put(new RightsDescriptor(object.oid(), owner, acl.grants()));
            }
        }
    }

    /// The rights that the statement names, by column; 0 is the whole object.
    private Map<Integer, Set<Right>> wanted(Securable object, Schema schema) {
        if (statement.privileges().isEmpty()) {
            return Map.of(0, GrantTargets.all(statement, object.kind(), session));
        }
        Map<Integer, Set<Right>> wanted = new TreeMap<>();
        for (Privilege privilege : statement.privileges()) {
            Set<Right> rights = GrantTargets.rights(privilege, object.kind());
            List<Integer> columns =
                    privilege.columns().isEmpty()
                            ? List.of(0)
                            : privilege.columns().stream()
                                    .map(name -> GrantTargets.column(name, object, schema))
                                    .toList();
            columns.forEach(column ->
                    wanted.computeIfAbsent(column, _ -> EnumSet.noneOf(Right.class))
                            .addAll(rights));
        }
        return wanted;
    }

    private void change(
            Securable object, int column, Set<Right> wanted, List<Long> grantees, AclEditor acl) {
        Principal actor = session.principal();
        long grantor = grantor(object, column, wanted, acl);
        Set<Right> rights = EnumSet.copyOf(wanted);
        rights.retainAll(acl.ownOptions(grantor, column));
        if (rights.isEmpty()
                && object.kind().validRights().stream()
                        .noneMatch(right -> actor.hasOnColumn(right, object, column))) {
            throw object.denied();
        }
        boolean isAll = statement.privileges().stream().allMatch(each -> each.name().equals("all"));
        if (rights.isEmpty() || (!isAll && !rights.equals(wanted))) {
            warn(rights.isEmpty(), object, column);
        }
        // Revoking from a table also revokes from each of its columns.
        Set<Integer> columns = new TreeSet<>(Set.of(column));
        if (statement.revoke() && column == 0) {
            acl.grants().forEach(grant -> columns.add(grant.column()));
        }
        for (long grantee : grantees) {
            columns.forEach(each -> acl.apply(statement, grantor, grantee, each, rights));
        }
    }

    /// The owner, if the role may act for it; else the role, or that of its groups which can grant most.
    private long grantor(Securable object, int column, Set<Right> wanted, AclEditor acl) {
        Principal actor = session.principal();
        if (actor.owns(object)) {
            return Acls.owner(session.changes().known(), object.oid());
        }
        return acl.bestGrantor(actor, column, wanted);
    }

    private void warn(boolean isNone, Securable object, int column) {
        Relation relation = column == 0 ? null : session.changes().known().relation(object.oid());
        String part =
                relation == null
                        ? ""
                        : "column \"" + Acls.columns(relation).get(column) + "\" of relation ";
        warn(statement.revoke(), isNone, part + "\"" + object.name() + "\"", session);
    }

    static void warn(boolean revokes, boolean isNone, String target, DdlSession session) {
        session.warn(
                revokes ? "01006" : "01007",
                "%s privileges %s for %s"
                        .formatted(
                                isNone ? "no" : "not all",
                                revokes ? "could be revoked" : "were granted",
                                target));
    }
}
