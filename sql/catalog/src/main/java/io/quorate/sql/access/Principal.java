package io.quorate.sql.access;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.RoleDescriptor.Attribute;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Grant;
import io.quorate.sql.catalog.part.RightsDescriptor.Kind;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.catalog.part.RowSecurity;
import java.util.Collections;
import java.util.Objects;
import java.util.Set;

/// A role with its privileges in one version of a database. Immutable. An oid that is no role's has those of PUBLIC.
public final class Principal {
    /// Stands for a role that a session has lost the right to act as.
    public static final long NOBODY = -1;

    private final Schema schema;
    private final long oid;
    private final long sessionUser;
    private final Set<Attribute> attributes;
    private final boolean isSuperuser;
    private final boolean isInScript;

    /// The roles whose privileges it has, itself first.
    private final Set<Long> inherited;

    /// @param sessionUser what SESSION_USER means to it
    /// @param isInScript whether it runs the script of an extension
    public Principal(Schema schema, long oid, long sessionUser, boolean isInScript) {
        this.isInScript = isInScript;
        this.schema = schema;
        this.oid = oid;
        this.sessionUser = sessionUser;
        RoleDescriptor role = RoleDirectory.find(schema, oid);
        attributes = role == null ? Set.of() : role.attributes();
        isSuperuser = attributes.contains(Attribute.SUPERUSER);
        inherited = RoleDirectory.groups(schema, oid, true);
    }

    public static Principal of(Schema schema, long oid) {
        return new Principal(schema, oid, oid, false);
    }

    /// The session that reads a system view.
    public static Principal of(SystemView.SystemContext context) {
        return of(context.privileges(), context.role());
    }

    /// INSUFFICIENT_PRIVILEGE.
    public static QuorateException refusal(String message) {
        return new QuorateException(ErrorCode.INSUFFICIENT_PRIVILEGE, message);
    }

    /// Refuses a view of `quorate_internal` unless the role has the privileges of `pg_monitor`.
    public void requireMonitor(String view) {
        if (!hasPrivilegesOf(RoleDirectory.MONITOR)) {
            throw refusal("permission denied for view " + view)
                    .withHint("Superusers and members of pg_monitor may read it.");
        }
    }

    public Schema schema() {
        return schema;
    }

    public long oid() {
        return oid;
    }

    public long sessionUser() {
        return sessionUser;
    }

    public boolean isSuperuser() {
        return isSuperuser;
    }

    public boolean isInScript() {
        return isInScript;
    }

    /// Whether it is a superuser in an extension's script, and the owner of some code is not. The
    /// script's search path has schemas in which that owner may have overloaded any name.
    public boolean distrusts(long owner) {
        return isInScript && isSuperuser && !of(schema, owner).isSuperuser;
    }

    /// Throws 42501 if it [distrusts][#distrusts] the owner of an object whose code would run.
    ///
    /// @param holder has the object and its owner
    public void requireTrusted(CatalogObject code, Schema holder) {
        if (isInScript && distrusts(code.ownerIn(holder))) {
            throw refusal(
                            "the extension would use %s \"%s\", whose owner is no superuser"
                                    .formatted(code.noun(), code.name()))
                    .withHint(
                            "Install the extension in a schema where only superusers create objects, or give this object to a superuser.");
        }
    }

    /// Attributes are not inherited; a superuser has all.
    public boolean has(Attribute attribute) {
        return isSuperuser || attributes.contains(attribute);
    }

    /// The roles whose privileges it inherits, itself first.
    public Set<Long> inherited() {
        return Collections.unmodifiableSet(inherited);
    }

    public boolean hasPrivilegesOf(long role) {
        return isSuperuser || inherited.contains(role);
    }

    /// Directly or not, with any options.
    public boolean isMemberOf(long role) {
        return hasPrivilegesOf(role) || RoleDirectory.groups(schema, oid, false).contains(role);
    }

    public boolean maySetRole(long role) {
        return isSuperuser || RoleDirectory.settable(schema, oid).contains(role);
    }

    /// Throws unless it is a member that may SET ROLE.
    public void requireMemberOf(RoleDescriptor role) {
        if (!isMemberOf(role.oid())) {
            throw refusal("must be member of role \"" + role.name() + "\"");
        }
        if (!maySetRole(role.oid())) {
            throw refusal("must be able to SET ROLE \"" + role.name() + "\"");
        }
    }

    /// Whether it holds a role WITH ADMIN OPTION.
    public boolean isAdminOf(long role) {
        return isSuperuser
                || RoleDirectory.groups(schema, oid, false).stream()
                        .map(group -> RoleDirectory.find(schema, group))
                        .anyMatch(group ->
                                group != null
                                        && group.memberships().stream()
                                                .anyMatch(each ->
                                                        each.role() == role && each.admin()));
    }

    public boolean owns(Securable object) {
        return isSuperuser || inherited.contains(Acls.owner(schema, object.oid()));
    }

    public void requireOwner(Securable object) {
        if (!owns(object)) {
            throw object.notOwned();
        }
    }

    /// Whether it may run ANALYZE, REINDEX, CLUSTER and REFRESH on a relation.
    public boolean mayMaintain(Securable object) {
        return owns(object) || has(Right.MAINTAIN, object);
    }

    /// On the object as a whole.
    public boolean has(Right right, Securable object) {
        return hasOnColumn(right, object, 0);
    }

    public void require(Right right, Securable object) {
        if (!has(right, object)) {
            throw object.denied();
        }
    }

    /// On the column or on its whole relation.
    public boolean hasOnColumn(Right right, Securable object, int column) {
        if (isSuperuser) {
            return true;
        }
        for (Grant grant : Acls.grants(schema, object)) {
            if ((grant.column() == 0 || grant.column() == column) && gives(grant, right)) {
                return true;
            }
        }
        return hasOnAll(right, object.kind());
    }

    public boolean hasOnAnyColumn(Right right, Securable object) {
        return has(right, object)
                || Acls.grants(schema, object).stream().anyMatch(grant -> gives(grant, right));
    }

    /// Whether the policies of a table limit the rows that it reads and writes.
    public boolean isLimitedByPolicies(TableDescriptor table) {
        RowSecurity security = rowSecurityOf(table);
        return security.isEnabled()
                && !has(Attribute.BYPASSRLS)
                && (security.isForced() || !owns(Securable.of(table)));
    }

    /// Like privileges, policies are those of the newest catalog, also for a table as an older snapshot has it.
    RowSecurity rowSecurityOf(TableDescriptor table) {
        return Objects.requireNonNullElse(schema.table(table.oid()), table).rowSecurity();
    }

    /// Whether it may read every column of every row.
    public boolean mayRead(Relation relation) {
        Securable object = Securable.of(relation);
        return !(relation instanceof TableDescriptor table && isLimitedByPolicies(table))
                && hasOnAnyColumn(Right.SELECT, object)
                && Acls.columns(relation).keySet().stream()
                        .allMatch(column -> hasOnColumn(Right.SELECT, object, column));
    }

    /// Whether it holds a right WITH GRANT OPTION, as owners always do.
    ///
    /// @param column 0 for the whole object
    public boolean mayGrant(Right right, Securable object, int column) {
        return owns(object)
                || Acls.grants(schema, object).stream()
                        .anyMatch(grant ->
                                (grant.column() == 0 || grant.column() == column)
                                        && gives(grant, right)
                                        && grant.grantable().contains(right));
    }

    /// Every role may use the system's schemas and its session's temporary one. Names of no schema count as those.
    public boolean hasOnSchema(Right right, String name) {
        NamespaceDescriptor namespace = schema.namespace(name);
        return namespace == null
                ? isSuperuser || right == Right.USAGE || Schema.isTemporary(name)
                : has(right, Securable.of(namespace));
    }

    public void requireOnSchema(Right right, String name) {
        if (!hasOnSchema(right, name)) {
            throw refusal("permission denied for schema " + name);
        }
    }

    /// Whether it may see what the sessions of a user do.
    public boolean mayObserve(String user) {
        RoleDescriptor role = RoleDirectory.find(schema, user);
        return hasPrivilegesOf(RoleDirectory.READ_ALL_STATS)
                || (role != null && hasPrivilegesOf(role.oid()));
    }

    /// Throws unless it may cancel or terminate the sessions of a user.
    public void requireSignal(String user, boolean terminates) {
        RoleDescriptor role = RoleDirectory.find(schema, user);
        if (role != null && role.has(Attribute.SUPERUSER) && !isSuperuser) {
            throw refusal(
                    terminates
                            ? "must be a superuser to terminate superuser process"
                            : "must be a superuser to cancel superuser query");
        }
        if (!hasPrivilegesOf(RoleDirectory.SIGNAL_BACKEND)
                && (role == null || !hasPrivilegesOf(role.oid()))) {
            throw refusal(
                    "must be a member of the role whose "
                            + (terminates
                                    ? "process is being terminated"
                                    : "query is being canceled")
                            + " or member of pg_signal_backend");
        }
    }

    /// Whether the grant gives it the right.
    public boolean gives(Grant grant, Right right) {
        return grant.rights().contains(right)
                && (grant.grantee() == RightsDescriptor.PUBLIC
                        || inherited.contains(grant.grantee()));
    }

    /// Through `pg_read_all_data`, `pg_write_all_data` or `pg_maintain`.
    private boolean hasOnAll(Right right, Kind kind) {
        if (right == Right.MAINTAIN) {
            return inherited.contains(RoleDirectory.MAINTAIN);
        }
        boolean reads = inherited.contains(RoleDirectory.READ_ALL_DATA);
        boolean writes = inherited.contains(RoleDirectory.WRITE_ALL_DATA);
        return switch (kind) {
            case TABLE, SEQUENCE ->
                    right == Right.SELECT
                            ? reads
                            : writes
                                    && (right == Right.INSERT
                                            || right == Right.UPDATE
                                            || right == Right.DELETE);
            case SCHEMA -> right == Right.USAGE && (reads || writes);
            case TYPE, FUNCTION, DATABASE, LARGE_OBJECT -> false;
        };
    }
}
