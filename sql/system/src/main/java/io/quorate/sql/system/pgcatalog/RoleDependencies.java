package io.quorate.sql.system.pgcatalog;

import io.quorate.sql.access.Acls;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.PolicyDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Grant;
import io.quorate.sql.system.view.RowSet;
import java.util.List;
import java.util.stream.Stream;

/// `pg_shdepend`: the objects of all databases that a role owns or has privileges on, and the
/// policies that name it. Large objects are not in the catalog, and are left out.
final class RoleDependencies {
    /// The oid of `pg_default_acl`.
    private static final long DEFAULT_RIGHTS = 826;

    private final RowSet rows;

    /// 0 for the objects of the cluster.
    private final long database;

    private RoleDependencies(RowSet rows, long database) {
        this.rows = rows;
        this.database = database;
    }

    static void list(Schema current, RowSet rows) {
        for (Schema schema : current.catalog().schemas()) {
            new RoleDependencies(rows, 0).addObject(Securable.of(schema.database()), schema);
            new RoleDependencies(rows, schema.databaseOid()).addContents(schema);
        }
    }

    private void addContents(Schema schema) {
        for (Securable object : Securable.owned(schema)) {
            if (object.kind() != RightsDescriptor.Kind.DATABASE) {
                addObject(object, schema);
            }
        }
        for (TableDescriptor table : schema.tables()) {
            for (PolicyDescriptor policy : table.rowSecurity().policies()) {
                CommentTarget address = new CommentTarget(CommentTarget.POLICY, policy.oid(), 0);
                policy.roles().forEach(role -> add(address, role, "r"));
            }
        }
        for (RoleDescriptor creator : schema.roles()) {
            for (RoleDescriptor.DefaultRights each : creator.defaultRights()) {
                if (each.appliesIn(schema)) {
                    addRights(DEFAULT_RIGHTS, each.oid(), creator.oid(), each.grants());
                }
            }
        }
    }

    private void addObject(Securable object, Schema schema) {
        CommentTarget address =
                object.kind() == RightsDescriptor.Kind.DATABASE
                        ? schema.database().address()
                        : object.address(schema);
        addRights(
                address.classOid(),
                object.oid(),
                Acls.owner(schema, object.oid()),
                Acls.grants(schema, object));
    }

    private void addRights(long classOid, long oid, long owner, List<Grant> grants) {
        record Mention(int column, long role) {}
        add(new CommentTarget(classOid, oid, 0), owner, "o");
        grants.stream()
                .flatMap(grant ->
                        Stream.of(
                                new Mention(grant.column(), grant.grantee()),
                                new Mention(grant.column(), grant.grantor())))
                .filter(each -> each.role() != owner)
                .distinct()
                .forEach(each ->
                        add(new CommentTarget(classOid, oid, each.column()), each.role(), "a"));
    }

    /// Built-in roles cannot be dropped, so nothing is listed for them.
    private void add(CommentTarget object, long role, String type) {
        if (role != RightsDescriptor.PUBLIC && !RoleDirectory.isBuiltIn(role)) {
            rows.row()
                    .set("dbid", database)
                    .set("classid", object.classOid())
                    .set("objid", object.objectOid())
                    .set("objsubid", object.subId())
                    .set("refclassid", CommentTarget.ROLE)
                    .set("refobjid", role)
                    .set("deptype", type);
        }
    }
}
