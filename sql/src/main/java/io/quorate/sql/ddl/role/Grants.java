package io.quorate.sql.ddl.role;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.ColumnDescriptor;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RightsDescriptor;
import io.quorate.sql.catalog.RightsDescriptor.Grant;
import io.quorate.sql.catalog.RightsDescriptor.Right;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.resolve.UserTypes;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.ObjectKind;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.RoleStatement;
import io.quorate.sql.parse.ast.RoleStatement.GrantRights;
import io.quorate.sql.parse.ast.RoleStatement.Privilege;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Who owns what, and GRANT and REVOKE. Rights are kept and shown; there is nobody yet whom they bind, as only
/// the superuser can act in a session.
public final class Grants {
    private static final Set<String> OF_OTHER_KINDS =
            Set.of("EXECUTE", "CONNECT", "TEMPORARY", "TEMP", "SET", "ALTER SYSTEM");

    private final Roles roles;

    /// An object that rights can be granted upon.
    private record Target(long oid, ObjectKind kind, String name, @Nullable Relation relation) {}

    public Grants(Roles roles) {
        this.roles = roles;
    }

    public void grant(GrantRights statement, DdlSession session) {
        SchemaTransaction changes = session.changes();
        List<Long> grantees = new ArrayList<>();
        for (Name grantee : statement.grantees()) {
            boolean isPublic = grantee.text().equals("public");
            if (isPublic && statement.withGrantOption()) {
                throw new QuorateException(
                        ErrorCode.INVALID_GRANT_OPERATION,
                        "grant options can only be granted to roles");
            }
            grantees.add(isPublic ? RightsDescriptor.PUBLIC : roles.oid(grantee, changes.open()));
        }
        for (Target target : targets(statement, session)) {
            RightsDescriptor rights = of(target.oid(), changes.open());
            List<Grant> grants = new ArrayList<>(grantsOf(rights, target.kind()));
            for (long grantee : grantees) {
                change(statement, target, grantee, rights.owner(), grants);
            }
            changes.put(new RightsDescriptor(target.oid(), rights.owner(), grants));
        }
    }

    private static void change(
            GrantRights statement, Target target, long grantee, long owner, List<Grant> grants) {
        if (statement.privileges().isEmpty()) {
            change(statement, grantee, owner, 0, all(target.kind()), grants);
        }
        for (Privilege privilege : statement.privileges()) {
            Set<Right> rights = right(privilege, target.kind());
            if (privilege.columns().isEmpty()) {
                change(statement, grantee, owner, 0, rights, grants);
            }
            for (Name column : privilege.columns()) {
                int id = column(column, target);
                change(statement, grantee, owner, id, rights, grants);
            }
        }
    }

    private static void change(
            GrantRights statement,
            long grantee,
            long owner,
            int column,
            Set<Right> changed,
            List<Grant> grants) {
        Set<Right> rights = EnumSet.noneOf(Right.class);
        Set<Right> grantable = EnumSet.noneOf(Right.class);
        int place = grants.size();
        for (int i = 0; i < grants.size(); i++) {
            Grant each = grants.get(i);
            if (each.grantee() == grantee && each.column() == column) {
                rights.addAll(each.rights());
                grantable.addAll(each.grantable());
                place = i;
            }
        }
        if (!statement.revoke()) {
            rights.addAll(changed);
            grantable.addAll(statement.withGrantOption() ? changed : Set.of());
        } else {
            grantable.removeAll(changed);
            rights.removeAll(statement.optionOnly() ? Set.of() : changed);
        }
        if (place < grants.size()) {
            grants.remove(place);
        }
        if (!rights.isEmpty()) {
            grants.add(place, new Grant(grantee, owner, column, rights, grantable));
        }
    }

    private static int column(Name name, Target target) {
        if (target.relation() instanceof TableDescriptor table) {
            ColumnDescriptor column = table.column(name.text());
            if (column != null) {
                return column.id();
            }
        } else if (target.relation() != null) {
            throw DdlErrors.unsupported(
                    "a right to columns of a view or partition", name.position());
        }
        throw new QuorateException(
                ErrorCode.UNDEFINED_COLUMN,
                "column \""
                        + name.text()
                        + "\" of relation \""
                        + target.name()
                        + "\" does not exist");
    }

    private static Set<Right> right(Privilege privilege, ObjectKind kind) {
        if (privilege.name().equals("all")) {
            return EnumSet.of(Right.INSERT, Right.SELECT, Right.UPDATE, Right.REFERENCES);
        }
        String name = privilege.name().toUpperCase(Locale.ROOT);
        boolean known = OF_OTHER_KINDS.contains(name);
        for (Right right : Right.values()) {
            if (right.name().equals(name)) {
                if (all(kind).contains(right)) {
                    return EnumSet.of(right);
                }
                known = true;
            }
        }
        if (known) {
            throw new QuorateException(
                    ErrorCode.INVALID_GRANT_OPERATION,
                    "invalid privilege type "
                            + name
                            + " for "
                            + kind.sql().toLowerCase(Locale.ROOT));
        }
        throw new QuorateException(
                        ErrorCode.SYNTAX_ERROR,
                        "unrecognized privilege type \"" + privilege.name() + "\"")
                .withPosition(privilege.position());
    }

    /// What the owner of an object may do.
    static Set<Right> all(ObjectKind kind) {
        return switch (kind) {
            case SEQUENCE -> EnumSet.of(Right.SELECT, Right.UPDATE, Right.USAGE);
            case SCHEMA -> EnumSet.of(Right.USAGE, Right.CREATE);
            case TYPE, DOMAIN -> EnumSet.of(Right.USAGE);
            default -> EnumSet.range(Right.INSERT, Right.TRIGGER);
        };
    }

    private static RightsDescriptor of(long object, Schema schema) {
        RightsDescriptor known = schema.rights(object);
        return known == null ? new RightsDescriptor(object, Roles.SUPERUSER, null) : known;
    }

    /// Those that are there, with the ones that an object of the kind begins with.
    private static List<Grant> grantsOf(RightsDescriptor rights, ObjectKind kind) {
        List<Grant> known = rights.grants();
        if (known != null) {
            return known;
        }
        List<Grant> grants = new ArrayList<>();
        long owner = rights.owner();
        if (kind == ObjectKind.TYPE || kind == ObjectKind.DOMAIN) {
            grants.add(new Grant(RightsDescriptor.PUBLIC, owner, 0, all(kind), Set.of()));
        }
        grants.add(new Grant(owner, owner, 0, all(kind), Set.of()));
        if (rights.object() == Schema.PUBLIC_OID) {
            grants.add(
                    new Grant(
                            RightsDescriptor.PUBLIC, owner, 0, EnumSet.of(Right.USAGE), Set.of()));
        }
        return grants;
    }

    private static List<Target> targets(GrantRights statement, DdlSession session) {
        Schema schema = session.changes().open();
        List<Target> targets = new ArrayList<>();
        for (QualifiedName name : statement.objects()) {
            if (statement.allInSchema()) {
                addAll(statement, name, schema, targets);
            } else {
                targets.add(target(statement.kind(), name, schema, session));
            }
        }
        return targets;
    }

    private static void addAll(
            GrantRights statement, QualifiedName name, Schema schema, List<Target> targets) {
        String in = name.last();
        DdlErrors.requireSchema(in, schema, 0);
        switch (statement.kind()) {
            case TABLE -> {
                List<Relation> all = new ArrayList<>(schema.tables());
                all.addAll(schema.parts());
                all.addAll(schema.views());
                for (Relation each : all) {
                    if (each.schema().equals(in)) {
                        targets.add(new Target(each.oid(), ObjectKind.TABLE, each.name(), each));
                    }
                }
            }
            case SEQUENCE -> {
                for (SequenceDescriptor each : schema.sequences()) {
                    if (each.schema().equals(in)) {
                        targets.add(new Target(each.oid(), ObjectKind.SEQUENCE, each.name(), null));
                    }
                }
            }
            default -> throw unsupported(statement.kind(), statement.position());
        }
    }

    private static QuorateException unsupported(ObjectKind kind, int position) {
        return DdlErrors.unsupported("rights upon a " + kind.sql(), position);
    }

    private static Target target(
            ObjectKind kind, QualifiedName name, Schema schema, DdlSession session) {
        String in = ObjectNames.schemaOf(name);
        switch (kind) {
            case TABLE, SEQUENCE -> {
                Relation relation = schema.find(in, name.last(), session.searchPath());
                SequenceDescriptor sequence =
                        schema.findSequence(in, name.last(), session.searchPath());
                if (relation instanceof SystemView) {
                    throw DdlErrors.unsupported("rights upon a system catalog", name.position());
                }
                if (relation != null && Schema.isTemporary(relation.schema())) {
                    throw DdlErrors.unsupported("rights upon something temporary", name.position());
                }
                if (relation != null && kind == ObjectKind.SEQUENCE) {
                    throw new QuorateException(
                            ErrorCode.WRONG_OBJECT_TYPE,
                            "\"" + name.last() + "\" is not a sequence");
                }
                if (relation != null) {
                    return new Target(relation.oid(), kind, relation.name(), relation);
                }
                if (sequence != null) {
                    return new Target(sequence.oid(), ObjectKind.SEQUENCE, sequence.name(), null);
                }
                throw new QuorateException(
                        ErrorCode.UNDEFINED_TABLE,
                        "relation \"" + String.join(".", name.parts()) + "\" does not exist");
            }
            case SCHEMA -> {
                NamespaceDescriptor namespace = schema.namespace(name.last());
                if (namespace == null && !name.last().equals(Schema.PUBLIC)) {
                    DdlErrors.requireSchema(name.last(), schema, 0);
                    throw DdlErrors.unsupported("rights upon this schema", name.position());
                }
                long oid = namespace == null ? Schema.PUBLIC_OID : namespace.oid();
                return new Target(oid, kind, name.last(), null);
            }
            case TYPE, DOMAIN -> {
                TypeDescriptor type = UserTypes.find(name, schema, session);
                if (type == null) {
                    throw new QuorateException(
                            ErrorCode.UNDEFINED_OBJECT,
                            "type \"" + name.last() + "\" does not exist");
                }
                return new Target(type.oid(), kind, type.name(), null);
            }
            default -> throw unsupported(kind, name.position());
        }
    }

    /// ALTER … OWNER TO: what the old owner could do, the new one can.
    ///
    /// @param kind as the statement calls it; ALTER TABLE takes any relation
    public void changeOwner(ObjectKind kind, QualifiedName name, Name owner, DdlSession session) {
        ObjectKind found =
                switch (kind) {
                    case VIEW, MATERIALIZED_VIEW -> ObjectKind.TABLE;
                    default -> kind;
                };
        Target target = target(found, name, session.changes().open(), session);
        changeOwner(target.oid(), owner, session);
    }

    public void changeOwner(long object, Name owner, DdlSession session) {
        SchemaTransaction changes = session.changes();
        long to = roles.oid(owner, changes.open());
        RightsDescriptor rights = of(object, changes.open());
        if (rights.owner() != to) {
            changes.put(moved(rights, rights.owner(), to));
        }
    }

    private static RightsDescriptor moved(RightsDescriptor rights, long from, long to) {
        List<Grant> grants = rights.grants();
        List<Grant> changed = null;
        if (grants != null) {
            changed = new ArrayList<>();
            for (Grant each : grants) {
                changed.add(
                        new Grant(
                                each.grantee() == from ? to : each.grantee(),
                                each.grantor() == from ? to : each.grantor(),
                                each.column(),
                                each.rights(),
                                each.grantable()));
            }
        }
        return new RightsDescriptor(rights.object(), to, changed);
    }

    /// REASSIGN OWNED, and DROP OWNED of a role that only has rights.
    public void owned(RoleStatement.Owned statement, DdlSession session) {
        SchemaTransaction changes = session.changes();
        Name receiver = statement.receiver();
        for (Name name : statement.roles()) {
            long role = roles.oid(name, changes.open());
            if (role == Roles.SUPERUSER) {
                throw DdlErrors.unsupported("what the superuser owns", name.position());
            }
            for (RightsDescriptor rights :
                    List.copyOf(changes.open().objects().rights().values())) {
                if (receiver != null) {
                    if (rights.owner() == role) {
                        changeOwner(rights.object(), receiver, session);
                    }
                } else if (rights.owner() == role) {
                    throw DdlErrors.unsupported(
                            "DROP OWNED BY a role that owns objects", name.position());
                } else if (Roles.concerns(rights, role)) {
                    List<Grant> grants = new ArrayList<>(rights.grants());
                    grants.removeIf(each -> each.grantee() == role);
                    changes.put(new RightsDescriptor(rights.object(), rights.owner(), grants));
                }
            }
        }
    }
}
