package io.quorate.sql.system.pgcatalog;

import static io.quorate.sql.catalog.Schema.PG_CATALOG;

import io.quorate.sql.catalog.RightsDescriptor;
import io.quorate.sql.catalog.RightsDescriptor.Grant;
import io.quorate.sql.catalog.RightsDescriptor.Right;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.RoleDescriptor.Attribute;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.TypeText;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The roles, and what each may do.
public final class RoleFamily {
    private final RoleDescriptor superuser;

    /// @param superuser the name of the role that is always there
    public RoleFamily(String superuser) {
        this.superuser =
                new RoleDescriptor(
                        Oids.SUPERUSER,
                        superuser,
                        EnumSet.allOf(Attribute.class),
                        -1,
                        null,
                        List.of());
    }

    public void register(Contents contents) {
        contents.ofSchema(PG_CATALOG, "pg_roles", this::roles);
        contents.ofSchema(PG_CATALOG, "pg_authid", this::roles);
        contents.ofSchema(PG_CATALOG, "pg_user", this::users);
        contents.ofSchema(PG_CATALOG, "pg_shadow", this::users);
        contents.ofSchema(PG_CATALOG, "pg_group", RoleFamily::groups);
        contents.ofSchema(PG_CATALOG, "pg_auth_members", RoleFamily::members);
    }

    private List<RoleDescriptor> all(Schema schema) {
        List<RoleDescriptor> all = new ArrayList<>(List.of(superuser));
        all.addAll(schema.roles());
        return all;
    }

    private void roles(Schema schema, RowSet rows) {
        for (RoleDescriptor role : all(schema)) {
            Set<Attribute> is = role.attributes();
            rows.row()
                    .set("oid", role.oid())
                    .set("rolname", role.name())
                    .set("rolsuper", is.contains(Attribute.SUPERUSER))
                    .set("rolinherit", is.contains(Attribute.INHERIT))
                    .set("rolcreaterole", is.contains(Attribute.CREATEROLE))
                    .set("rolcreatedb", is.contains(Attribute.CREATEDB))
                    .set("rolcanlogin", is.contains(Attribute.LOGIN))
                    .set("rolreplication", is.contains(Attribute.REPLICATION))
                    .set("rolconnlimit", role.connectionLimit())
                    .set("rolvaliduntil", until(role))
                    .set("rolbypassrls", is.contains(Attribute.BYPASSRLS));
        }
    }

    private static @Nullable Object until(RoleDescriptor role) {
        String text = role.validUntil();
        return text == null
                ? null
                : TypeText.decode(SqlType.TIMESTAMPTZ, text, SessionFormat.DEFAULT);
    }

    private void users(Schema schema, RowSet rows) {
        for (RoleDescriptor role : all(schema)) {
            Set<Attribute> is = role.attributes();
            if (is.contains(Attribute.LOGIN)) {
                rows.row()
                        .set("usename", role.name())
                        .set("usesysid", role.oid())
                        .set("usecreatedb", is.contains(Attribute.CREATEDB))
                        .set("usesuper", is.contains(Attribute.SUPERUSER))
                        .set("userepl", is.contains(Attribute.REPLICATION))
                        .set("usebypassrls", is.contains(Attribute.BYPASSRLS));
            }
        }
    }

    private static void groups(Schema schema, RowSet rows) {
        for (RoleDescriptor role : schema.roles()) {
            if (!role.attributes().contains(Attribute.LOGIN)) {
                List<Long> members = new ArrayList<>();
                for (RoleDescriptor each : schema.roles()) {
                    if (each.memberships().stream().anyMatch(in -> in.role() == role.oid())) {
                        members.add(each.oid());
                    }
                }
                rows.row()
                        .set("groname", role.name())
                        .set("grosysid", role.oid())
                        .set("grolist", SqlArray.of(SqlType.OID, members));
            }
        }
    }

    private static void members(Schema schema, RowSet rows) {
        for (RoleDescriptor member : schema.roles()) {
            for (RoleDescriptor.Membership each : member.memberships()) {
                rows.row()
                        .set("roleid", each.role())
                        .set("member", member.oid())
                        .set("grantor", Oids.SUPERUSER)
                        .set("admin_option", each.admin());
            }
        }
    }

    static long owner(Schema schema, long object) {
        RightsDescriptor rights = schema.rights(object);
        return rights == null ? Oids.SUPERUSER : rights.owner();
    }

    /// As `bob=r*w/quorate`; null where nothing was granted.
    ///
    /// @param column 0 for the whole object
    @Nullable Object rights(Schema schema, long object, int column) {
        RightsDescriptor rights = schema.rights(object);
        List<Grant> grants = rights == null ? null : rights.grants();
        if (grants == null) {
            return null;
        }
        List<String> items = new ArrayList<>();
        for (Grant grant : grants) {
            if (grant.column() == column) {
                items.add(item(schema, grant));
            }
        }
        return items.isEmpty() && column > 0 ? null : SqlArray.of(SqlType.TEXT, items);
    }

    private String item(Schema schema, Grant grant) {
        StringBuilder item = new StringBuilder(shown(schema, grant.grantee())).append('=');
        for (Right right : Right.values()) {
            if (grant.rights().contains(right)) {
                item.append(right.letter()).append(grant.grantable().contains(right) ? "*" : "");
            }
        }
        return item.append('/').append(shown(schema, grant.grantor())).toString();
    }

    private String shown(Schema schema, long role) {
        String name = name(schema, superuser.name(), role);
        return name == null ? "" : Identifiers.quote(name);
    }

    static @Nullable String name(Schema schema, String superuser, long oid) {
        if (oid == Oids.SUPERUSER) {
            return superuser;
        }
        RoleDescriptor role = schema.objects().roles().get(oid);
        return role == null ? null : role.name();
    }
}
