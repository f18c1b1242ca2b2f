package io.quorate.sql.access;

import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.RelationColumn;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Grant;
import io.quorate.sql.catalog.part.RightsDescriptor.Kind;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.type.value.AclItem;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The owners and access control lists of objects, including those that are implied because none is stored.
public final class Acls {
    /// The rights that can be granted on a column.
    public static final Set<Right> OF_COLUMNS =
            Set.of(Right.INSERT, Right.SELECT, Right.UPDATE, Right.REFERENCES);

    private Acls() {}

    public static long owner(Schema schema, long object) {
        return schema.ownerOf(object);
    }

    /// The grants in force, those on columns too.
    public static List<Grant> grants(Schema schema, Securable object) {
        List<Grant> explicit = explicit(schema, object.oid());
        if (explicit != null) {
            return explicit;
        }
        long owner = owner(schema, object.oid());
        // All roles of a session share its temporary schema.
        return object.kind() == Kind.SCHEMA && object.isTemporary()
                ? List.of(
                        grant(RightsDescriptor.PUBLIC, owner, Kind.SCHEMA.rights()),
                        grant(owner, owner, Kind.SCHEMA.rights()))
                : usual(object.kind(), owner);
    }

    /// Null if the object has the [usual][#usual] ones. Grants on dropped columns are left out.
    public static @Nullable List<Grant> explicit(Schema schema, long object) {
        RightsDescriptor rights = schema.rights(object);
        List<Grant> stored = rights == null ? null : rights.grants();
        if (stored == null) {
            return initial(schema, object);
        }
        for (Grant grant : stored) {
            TableDescriptor table = grant.column() == 0 ? null : schema.table(object);
            if (table != null) {
                return stored.stream()
                        .filter(each -> each.column() == 0 || table.positionOf(each.column()) >= 0)
                        .toList();
            }
        }
        return stored;
    }

    /// What a new object of a kind allows: PostgreSQL's `acldefault`.
    public static List<Grant> usual(Kind kind, long owner) {
        Grant own = grant(owner, owner, kind.rights());
        return switch (kind) {
            case TABLE, SEQUENCE, SCHEMA, LARGE_OBJECT -> List.of(own);
            case TYPE, FUNCTION ->
                    List.of(grant(RightsDescriptor.PUBLIC, owner, kind.rights()), own);
            case DATABASE ->
                    List.of(
                            grant(
                                    RightsDescriptor.PUBLIC,
                                    owner,
                                    Set.of(Right.TEMPORARY, Right.CONNECT)),
                            own);
        };
    }

    /// The grants on a whole table as the catalogs list them. Its owner always has MAINTAIN, which is therefore not stored.
    public static List<Grant> listedOnTable(Schema schema, long owner, List<Grant> grants) {
        return schema.has(Difference.MAINTAIN_IN_ALL)
                ? grants.stream()
                        .map(each ->
                                each.grantee() == owner && each.grantor() == owner
                                        ? withMaintain(each)
                                        : each)
                        .toList()
                : grants;
    }

    private static Grant withMaintain(Grant grant) {
        Set<Right> rights = EnumSet.of(Right.MAINTAIN);
        rights.addAll(grant.rights());
        return new Grant(
                grant.grantee(), grant.grantor(), grant.column(), rights, grant.grantable());
    }

    /// As `bob=r*w/quorate`.
    public static String item(Schema schema, Grant grant) {
        StringBuilder item = new StringBuilder();
        for (Right right : Right.values()) {
            if (grant.rights().contains(right)) {
                item.append(right.letter()).append(grant.grantable().contains(right) ? "*" : "");
            }
        }
        return new AclItem(
                        shown(schema, grant.grantee()),
                        item.toString(),
                        shown(schema, grant.grantor()))
                .toString();
    }

    /// By the number that grants know each by.
    public static Map<Integer, String> columns(Relation relation) {
        Map<Integer, String> columns = new LinkedHashMap<>();
        for (RelationColumn column :
                relation instanceof TableDescriptor table
                        ? table.visibleColumns()
                        : relation.columns()) {
            columns.put(
                    column instanceof ColumnDescriptor stored ? stored.id() : columns.size() + 1,
                    column.name());
        }
        return columns;
    }

    /// 0 if there is no such column.
    public static int column(Relation relation, String name) {
        return columns(relation).entrySet().stream()
                .filter(each -> each.getValue().equals(name))
                .mapToInt(Map.Entry::getKey)
                .findFirst()
                .orElse(0);
    }

    /// Returns the grants of a function that only its owner may execute.
    public static List<Grant> ofPrivateFunction(long owner) {
        return List.of(grant(owner, owner, Kind.FUNCTION.rights()));
    }

    /// The grants that a system relation begins with.
    public static List<Grant> initial(SystemView view) {
        long owner = RoleDirectory.SUPERUSER;
        Grant own = grant(owner, owner, Kind.TABLE.rights());
        Set<Right> reading = Set.of(Right.SELECT);
        return switch (view.traits().readers()) {
            case PUBLIC -> List.of(own, grant(RightsDescriptor.PUBLIC, owner, reading));
            case PG_READ_ALL_STATS ->
                    List.of(own, grant(RoleDirectory.READ_ALL_STATS, owner, reading));
            case SUPERUSERS -> List.of(own);
        };
    }

    /// Of the objects that a cluster begins with.
    private static @Nullable List<Grant> initial(Schema schema, long object) {
        if (object == AvailableExtension.STATEMENTS_RESET_OID) {
            return ofPrivateFunction(owner(schema, object));
        }
        SystemView view = schema.systemView(object);
        if (view != null) {
            return initial(view);
        }
        if (object == Schema.PUBLIC_OID) {
            long owner = owner(schema, object);
            return List.of(
                    grant(owner, owner, Kind.SCHEMA.rights()),
                    grant(RightsDescriptor.PUBLIC, owner, Set.of(Right.USAGE)));
        }
        for (DatabaseDescriptor database : DatabaseDescriptor.INITIAL) {
            if (database.oid() == object && database.isTemplate()) {
                long owner = owner(schema, object);
                return List.of(
                        grant(RightsDescriptor.PUBLIC, owner, Set.of(Right.CONNECT)),
                        grant(owner, owner, Kind.DATABASE.rights()));
            }
        }
        return null;
    }

    private static Grant grant(long grantee, long grantor, Set<Right> rights) {
        return new Grant(grantee, grantor, 0, rights, Set.of());
    }

    private static String shown(Schema schema, long role) {
        if (role == RightsDescriptor.PUBLIC) {
            return "";
        }
        RoleDescriptor found = RoleDirectory.find(schema, role);
        return found == null ? Long.toString(role) : found.name();
    }
}
