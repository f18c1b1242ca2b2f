package io.quorate.sql.system.informationschema;

import static io.quorate.sql.system.view.Oids.INFORMATION_SCHEMA;

import io.quorate.common.check.Check;
import io.quorate.sql.access.Acls;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.RoleDescriptor.Membership;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Grant;
import io.quorate.sql.catalog.part.RightsDescriptor.Kind;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.system.pgcatalog.Contents;
import io.quorate.sql.system.view.RowSet;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// information_schema: the roles of the reader, and the privileges that they have granted or been granted.
public final class InformationPrivileges {
    private InformationPrivileges() {}

    public static void register(Contents contents) {
        contents.ofSession(
                INFORMATION_SCHEMA, "enabled_roles", InformationPrivileges::enabledRoles);
        contents.ofSession(
                INFORMATION_SCHEMA,
                "applicable_roles",
                (context, rows) -> memberships(context, rows, false));
        contents.ofSession(
                INFORMATION_SCHEMA,
                "administrable_role_authorizations",
                (context, rows) -> memberships(context, rows, true));
        register(contents, "table_privileges", "role_table_grants", InformationPrivileges::tables);
        register(
                contents, "column_privileges", "role_column_grants", InformationPrivileges::columns);
        register(contents, "usage_privileges", "role_usage_grants", InformationPrivileges::usage);
        register(
                contents, "udt_privileges", "role_udt_grants", InformationPrivileges::compositeTypes);
    }

    /// @param grants the view that leaves out what the reader has only through PUBLIC
    private static void register(
            Contents contents, String privileges, String grants, Consumer<Listing> content) {
        for (String view : List.of(privileges, grants)) {
            contents.ofSession(
                    INFORMATION_SCHEMA,
                    view,
                    (context, rows) ->
                            content.accept(new Listing(context, rows, view.equals(privileges))));
        }
    }

    private static void enabledRoles(SystemContext context, RowSet rows) {
        Principal reader = Principal.of(context);
        for (RoleDescriptor role : RoleDirectory.all(context.schema())) {
            if (reader.hasPrivilegesOf(role.oid())) {
                rows.row().set("role_name", role.name());
            }
        }
    }

    private static void memberships(SystemContext context, RowSet rows, boolean adminOnly) {
        Schema schema = context.schema();
        Principal reader = Principal.of(context);
        for (RoleDescriptor role : RoleDirectory.all(schema)) {
            List<Membership> all = new ArrayList<>(role.memberships());
            if (role.oid() == Acls.owner(schema, schema.databaseOid())) {
                all.add(new Membership(RoleDirectory.DATABASE_OWNER, false));
            }
            for (Membership each : all) {
                if (reader.hasPrivilegesOf(role.oid()) && (each.admin() || !adminOnly)) {
                    rows.row()
                            .set("grantee", role.name())
                            .set("role_name", RoleDirectory.name(schema, each.role()))
                            .setYesNo("is_grantable", each.admin());
                }
            }
        }
    }

    private static void tables(Listing listing) {
        for (Securable object : listing.relations()) {
            listing.add(
                    object,
                    "table",
                    0,
                    (right, row) -> row.setYesNo("with_hierarchy", right == Right.SELECT));
        }
    }

    private static void columns(Listing listing) {
        for (Securable object : listing.relations()) {
            Acls.columns(Check.present(listing.relationOf(object), "it was listed"))
                    .forEach((number, name) ->
                            listing.add(
                                    object,
                                    "table",
                                    number,
                                    (_, row) -> row.set("column_name", name)));
        }
    }

    private static void usage(Listing listing) {
        for (Securable object : Securable.all(listing.schema)) {
            if (object.kind() == Kind.SEQUENCE || listing.schema.domain(object.oid()) != null) {
                listing.add(
                        object,
                        "object",
                        0,
                        (_, row) ->
                                row.set(
                                        "object_type",
                                        object.kind() == Kind.SEQUENCE ? "SEQUENCE" : "DOMAIN"));
            }
        }
    }

    private static void compositeTypes(Listing listing) {
        for (TypeDescriptor type : listing.schema.types()) {
            if (type instanceof TypeDescriptor.CompositeType) {
                listing.add(
                        Securable.of(type),
                        "udt",
                        0,
                        (_, row) -> row.set("privilege_type", "TYPE USAGE"));
            }
        }
    }

    /// The rows of one view of privileges.
    private static final class Listing {
        final Schema schema;
        private final Principal reader;
        private final RowSet rows;
        private final boolean withPublic;

        /// @param withPublic whether grants to PUBLIC count regardless of their grantor
        Listing(SystemContext context, RowSet rows, boolean withPublic) {
            schema = context.schema();
            reader = Principal.of(context);
            this.rows = rows;
            this.withPublic = withPublic;
        }

        List<Securable> relations() {
            return Securable.all(schema).stream()
                    .filter(object ->
                            relationOf(object) != null
                                    && !object.noun().equals("materialized view"))
                    .filter(object ->
                            rows.admits("table_schema", object.namespace())
                                    && rows.admits("table_name", object.name()))
                    .toList();
        }

        @Nullable Relation relationOf(Securable object) {
            Relation own = schema.relation(object.oid());
            return own != null ? own : schema.systemView(object.oid());
        }

        /// @param prefix of the columns that name the object
        /// @param column 0 for the whole object
        void add(
                Securable object,
                String prefix,
                int column,
                BiConsumer<Right, RowSet.Row> complete) {
            Set<List<Object>> listed = new HashSet<>();
            for (Grant grant : Acls.grants(schema, object)) {
                boolean isPublic = grant.grantee() == RightsDescriptor.PUBLIC;
                if ((grant.column() != 0 && grant.column() != column)
                        || !(reader.hasPrivilegesOf(grant.grantor())
                                || (isPublic
                                        ? withPublic
                                        : reader.hasPrivilegesOf(grant.grantee())))) {
                    continue;
                }
                boolean isOwner = !isPublic && Principal.of(schema, grant.grantee()).owns(object);
                for (Right right :
                        EnumSet.copyOf(
                                object.kind() == Kind.SEQUENCE
                                        ? Set.of(Right.USAGE)
                                        : column == 0 ? object.kind().rights() : Acls.OF_COLUMNS)) {
                    boolean isGrantable = isOwner || grant.grantable().contains(right);
                    if (grant.rights().contains(right)
                            && listed.add(
                                    List.of(
                                            grant.grantor(),
                                            grant.grantee(),
                                            right,
                                            isGrantable))) {
                        complete.accept(
                                right,
                                rows.row()
                                        .set("grantor", RoleDirectory.name(schema, grant.grantor()))
                                        .set(
                                                "grantee",
                                                isPublic
                                                        ? "PUBLIC"
                                                        : RoleDirectory.name(
                                                                schema, grant.grantee()))
                                        .set(prefix + "_catalog", schema.database().name())
                                        .set(prefix + "_schema", object.namespace())
                                        .set(prefix + "_name", object.name())
                                        .set("privilege_type", right.name())
                                        .setYesNo("is_grantable", isGrantable));
                    }
                }
            }
        }
    }
}
