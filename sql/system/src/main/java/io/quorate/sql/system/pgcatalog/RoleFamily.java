package io.quorate.sql.system.pgcatalog;

import static io.quorate.sql.catalog.Schema.PG_CATALOG;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Acls;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RestorableMemberships;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.api.ScramVerifier;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.RoleDescriptor.Attribute;
import io.quorate.sql.catalog.RoleDescriptor.Membership;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.catalog.builtin.ExtensionFunction;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Grant;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.TypeText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The roles, and what each may do.
public final class RoleFamily {
    private static final String HIDDEN = "********";

    private RoleFamily() {}

    public static void register(Contents contents) {
        contents.ofSchema(PG_CATALOG, "pg_roles", (schema, rows) -> roles(schema, rows, true));
        contents.ofSchema(PG_CATALOG, "pg_authid", (schema, rows) -> roles(schema, rows, false));
        contents.ofSchema(PG_CATALOG, "pg_user", (schema, rows) -> users(schema, rows, false));
        contents.ofSession(
                PG_CATALOG,
                "pg_shadow",
                (context, rows) ->
                        users(context.privileges(), rows, Principal.of(context).isSuperuser()));
        contents.ofSchema(PG_CATALOG, "pg_group", RoleFamily::groups);
        contents.ofSchema(
                PG_CATALOG, "pg_auth_members", RoleFamily::members, RoleFamily::refuseLossyDump);
        contents.ofSchema(PG_CATALOG, "pg_default_acl", RoleFamily::defaultRights);
        contents.ofSchema(PG_CATALOG, "pg_init_privs", RoleFamily::initialRights);
        contents.ofSchema(PG_CATALOG, "pg_shdepend", RoleDependencies::list);
    }

    private static void roles(Schema schema, RowSet rows, boolean isView) {
        for (RoleDescriptor role : RoleDirectory.all(schema)) {
            Set<Attribute> is = role.attributes();
            RowSet.Row row =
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
            if (isView) {
                row.set("rolpassword", HIDDEN).set("rolconfig", config(role.settingsIn(0)));
            }
        }
    }

    private static @Nullable Object until(RoleDescriptor role) {
        String text = role.validUntil();
        return text == null
                ? null
                : TypeText.decode(SqlType.TIMESTAMPTZ, text, SessionFormat.DEFAULT);
    }

    /// @param showsVerifiers for a superuser, such as a connection pooler that logs its clients in itself
    private static void users(Schema schema, RowSet rows, boolean showsVerifiers) {
        for (RoleDescriptor role : RoleDirectory.all(schema)) {
            Set<Attribute> is = role.attributes();
            if (is.contains(Attribute.LOGIN)) {
                rows.row()
                        .set("usename", role.name())
                        .set("usesysid", role.oid())
                        .set("passwd", showsVerifiers ? verifierOf(role) : HIDDEN)
                        .set("valuntil", until(role))
                        .set("useconfig", config(role.settingsIn(0)))
                        .set("usecreatedb", is.contains(Attribute.CREATEDB))
                        .set("usesuper", is.contains(Attribute.SUPERUSER))
                        .set("userepl", is.contains(Attribute.REPLICATION))
                        .set("usebypassrls", is.contains(Attribute.BYPASSRLS));
            }
        }
    }

    private static @Nullable String verifierOf(RoleDescriptor role) {
        ScramVerifier verifier = role.password();
        return verifier == null ? null : verifier.text();
    }

    private static void groups(Schema schema, RowSet rows) {
        for (RoleDescriptor role : RoleDirectory.all(schema)) {
            if (!role.attributes().contains(Attribute.LOGIN)) {
                List<Long> members = new ArrayList<>();
                for (RoleDescriptor each : RoleDirectory.all(schema)) {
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
        RestorableMemberships restorable =
                schema.has(Difference.MEMBERSHIP_OPTIONS)
                        ? new RestorableMemberships(schema)
                        : null;
        long number = 0;
        for (RoleDescriptor member : RoleDirectory.all(schema)) {
            for (Membership each :
                    restorable == null ? member.memberships() : restorable.of(member)) {
                rows.row()
                        .set("oid", ++number)
                        .set("roleid", each.role())
                        .set("member", member.oid())
                        .set(
                                "grantor",
                                RoleDirectory.find(schema, each.grantor()) == null
                                        ? Oids.SUPERUSER
                                        : each.grantor())
                        .set("inherit_option", member.inherits(each))
                        .set("set_option", each.maySet())
                        .set("admin_option", each.admin());
            }
        }
    }

    /// `pg_dumpall` does not read INHERIT and SET from a server of version 15, so a restore could widen a membership.
    private static void refuseLossyDump(SystemContext context) {
        if (!context.application().equals("pg_dumpall")
                || context.schema().has(Difference.MEMBERSHIP_OPTIONS)) {
            return;
        }
        List<String> repairs = new ArrayList<>();
        for (RoleDescriptor member : context.schema().roles()) {
            Map<Long, List<Membership>> byGroup =
                    member.memberships().stream()
                            .collect(
                                    Collectors.groupingBy(
                                            Membership::role, TreeMap::new, Collectors.toList()));
            byGroup.forEach((group, grants) -> {
                boolean inherits = grants.stream().anyMatch(member::inherits);
                boolean maySet = grants.stream().anyMatch(Membership::maySet);
                if (inherits != member.has(Attribute.INHERIT) || !maySet) {
                    String repair =
                            "GRANT %s TO %s WITH INHERIT %B, SET %B;"
                                    .formatted(
                                            Identifiers.quote(
                                                    RoleDirectory.name(context.schema(), group)),
                                            Identifiers.quote(member.name()),
                                            inherits,
                                            maySet);
                    repairs.add(repair);
                }
            });
        }
        if (!repairs.isEmpty()) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "pg_dumpall would lose the INHERIT and SET options of memberships, since it takes this database for PostgreSQL 15")
                    .withDetail(String.join(" ", repairs))
                    .withHint(
                            "Give pg_dumpall 18 a --database that has POSTGRES_VERSION 18. Or dump with PGAPPNAME=roles, and run these statements after the restore.");
        }
    }

    private static void defaultRights(Schema schema, RowSet rows) {
        for (RoleDescriptor role : schema.roles()) {
            for (RoleDescriptor.DefaultRights each : role.defaultRights()) {
                if (each.appliesIn(schema)) {
                    List<Grant> grants =
                            each.kind() == RightsDescriptor.Kind.TABLE && each.namespace() == 0
                                    ? Acls.listedOnTable(schema, role.oid(), each.grants())
                                    : each.grants();
                    rows.row()
                            .set("oid", each.oid())
                            .set("defaclrole", role.oid())
                            .set("defaclnamespace", each.namespace())
                            .set("defaclobjtype", String.valueOf(each.kind().letter()))
                            .set("defaclacl", items(schema, grants));
                }
            }
        }
    }

    /// pg_dump writes only the differences from these privileges.
    private static void initialRights(Schema schema, RowSet rows) {
        for (SystemView view : schema.systemViews()) {
            if (view.schema().equals(PG_CATALOG)) {
                List<Grant> grants = Acls.listedOnTable(schema, Oids.SUPERUSER, Acls.initial(view));
                rows.row()
                        .set("objoid", view.oid())
                        .set("classoid", CommentTarget.RELATION)
                        .set("privtype", "i")
                        .set("initprivs", items(schema, grants));
            }
        }
        initialRightsOfExtensions(schema, rows);
    }

    /// Lists what the scripts of extensions have granted, and the functions that a built-in one keeps from PUBLIC.
    private static void initialRightsOfExtensions(Schema schema, RowSet rows) {
        for (DatabaseDescriptor.Extension extension : schema.database().extensions()) {
            AvailableExtension builtIn = AvailableExtension.of(extension);
            if (builtIn == null) {
                Check.present(extension.installation(), "it is registered")
                        .initialRights()
                        .forEach(each -> initialRightsOfMember(each, schema, rows));
                continue;
            }
            Map<Long, String> names = new TreeMap<>();
            ExtensionFunction.allOf(extension, schema)
                    .forEach(each -> names.put((long) each.oid(), each.routine().name()));
            extension.members().stream()
                    .map(schema::routine)
                    .filter(Objects::nonNull)
                    .forEach(each -> names.put(each.oid(), each.name()));
            names.values().retainAll(builtIn.privateFunctions());
            for (long oid : names.keySet()) {
                rows.row()
                        .set("objoid", oid)
                        .set("classoid", CommentTarget.ROUTINE)
                        .set("objsubid", 0)
                        .set("privtype", "e")
                        .set("initprivs", items(schema, Acls.ofPrivateFunction(Oids.SUPERUSER)));
            }
        }
    }

    /// Leaves out the grants of dropped roles, which a dump could not name.
    private static void initialRightsOfMember(RightsDescriptor rights, Schema schema, RowSet rows) {
        List<Grant> grants =
                new ArrayList<>(Check.present(rights.grants(), "a script has set them"));
        grants.removeIf(grant ->
                RoleDirectory.find(schema, grant.grantor()) == null
                        || (grant.grantee() != RightsDescriptor.PUBLIC
                                && RoleDirectory.find(schema, grant.grantee()) == null));
        CommentTarget member =
                Check.present(schema.object(rights.object()), "members go with their extension")
                        .address();
        IntStream.concat(IntStream.of(0), grants.stream().mapToInt(Grant::column))
                .distinct()
                .forEach(column ->
                        rows.row()
                                .set("objoid", member.objectOid())
                                .set("classoid", member.classOid())
                                .set("objsubid", column)
                                .set("privtype", "e")
                                .set("initprivs", rights(schema, rights.object(), column, grants)));
    }

    /// The rows of `pg_db_role_setting` that are about roles.
    public static void settings(Schema schema, RowSet rows) {
        for (RoleDescriptor role : schema.roles()) {
            role.settings()
                    .forEach((database, values) -> {
                        if (database == 0 || schema.catalog().database(database) != null) {
                            rows.row()
                                    .set("setdatabase", database)
                                    .set("setrole", role.oid())
                                    .set("setconfig", config(values));
                        }
                    });
        }
    }

    private static @Nullable SqlArray config(Map<String, String> settings) {
        return settings.isEmpty()
                ? null
                : SqlArray.of(
                        SqlType.TEXT,
                        settings.entrySet().stream()
                                .map(each -> each.getKey() + "=" + each.getValue())
                                .toList());
    }

    public static long owner(Schema schema, long object) {
        return Acls.owner(schema, object);
    }

    public static String ownerName(Schema schema, long object) {
        return RoleDirectory.name(schema, owner(schema, object));
    }

    /// The access control list; null where nothing was granted.
    ///
    /// @param column 0 for the whole object
    public static @Nullable Object rights(Schema schema, long object, int column) {
        return rights(schema, object, column, Acls.explicit(schema, object));
    }

    private static @Nullable Object rights(
            Schema schema, long object, int column, @Nullable List<Grant> all) {
        List<Grant> grants =
                all == null
                        ? List.of()
                        : all.stream().filter(grant -> grant.column() == column).toList();
        if (column == 0
                && !grants.isEmpty()
                && (schema.relation(object) != null || schema.systemView(object) != null)) {
            grants = Acls.listedOnTable(schema, owner(schema, object), grants);
        }
        return all == null || (grants.isEmpty() && column > 0) ? null : items(schema, grants);
    }

    static SqlArray items(Schema schema, List<Grant> grants) {
        return SqlArray.of(
                SqlType.ACLITEM, grants.stream().map(grant -> Acls.item(schema, grant)).toList());
    }
}
