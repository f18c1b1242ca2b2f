package io.quorate.sql.system;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Acls;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.builtin.ExtensionFunction;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Grant;
import io.quorate.sql.catalog.part.RightsDescriptor.Kind;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.function.system.AclFunctions;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.type.ObjectNames;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.value.AclItem;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// `has_table_privilege` and its relatives, `pg_has_role`, `row_security_active`, and the functions on `aclitem` that name roles. An object that is given by an
/// unknown oid gives null, and by an unknown name an error.
///
/// @param schema in which objects are looked up
/// @param asker the session's role
public record PrivilegeFunctions(Schema schema, ObjectNames names, Principal asker) {
    private static final Pattern INQUIRY = Pattern.compile("has_(\\w+)_privilege");
    private static final String GRANT_OPTION = " WITH GRANT OPTION";

    /// No grant allows these on a system relation.
    private static final Set<Right> WRITES =
            Set.of(Right.INSERT, Right.UPDATE, Right.DELETE, Right.TRUNCATE);

    public static boolean answers(String function) {
        return function.startsWith("has_")
                || function.startsWith("acl")
                || function.equals("makeaclitem")
                || function.equals("pg_has_role")
                || function.equals("row_security_active");
    }

    /// No argument is null.
    public @Nullable Object call(String function, @Nullable Object[] arguments) {
        List<Object> given =
                Arrays.stream(arguments)
                        .map(each -> Check.present(each, "they are strict"))
                        .toList();
        if (function.equals("acldefault")) {
            return usual((String) given.get(0), (Long) given.get(1));
        }
        if (function.equals("makeaclitem")) {
            return makeItem(
                    (Long) given.get(0),
                    (Long) given.get(1),
                    (String) given.get(2),
                    (Boolean) given.get(3));
        }
        if (function.equals("aclexplode")) {
            return explode((SqlArray) given.getFirst());
        }
        if (function.equals("row_security_active")) {
            TableDescriptor table = schema.table(oid(SqlType.REGCLASS, given.getFirst()));
            return table != null && asker.isLimitedByPolicies(table);
        }
        Matcher inquiry = INQUIRY.matcher(function);
        String kind = inquiry.matches() ? inquiry.group(1) : "role";
        boolean namesRole = given.size() > (kind.equals("column") ? 3 : 2);
        Principal who =
                namesRole
                        ? Principal.of(asker.schema(), role(given.getFirst(), !kind.equals("role")))
                        : asker;
        Object object = given.get(namesRole ? 1 : 0);
        String wanted = (String) given.getLast();
        return switch (kind) {
            case "role" -> hasRole(who, role(object, false), wanted);
            case "table", "sequence", "any_column" -> onRelation(who, kind, object, null, wanted);
            case "column" -> onRelation(who, kind, object, given.get(given.size() - 2), wanted);
            case "schema" -> onSchema(who, object, wanted);
            case "database" -> {
                DatabaseDescriptor database =
                        object instanceof Long oid
                                ? schema.catalog().database(oid)
                                : schema.catalog().requireDatabase((String) object);
                yield database == null ? null : (Object) on(who, Securable.of(database), wanted);
            }
            case "type" -> onType(who, oid(SqlType.REGTYPE, object), wanted);
            case "function" -> onRoutine(who, oid(SqlType.REGPROCEDURE, object), wanted);
            case "parameter" -> onParameter(who, wanted);
            // Languages and tablespaces are all built in.

            case "language" -> onBuiltIn(who, Set.of(Right.USAGE), Right.USAGE, wanted);
            case "tablespace" -> onBuiltIn(who, Set.of(Right.CREATE), null, wanted);
            default -> throw Check.unreachable("no such inquiry is registered: " + function);
        };
    }

    private @Nullable Boolean onRelation(
            Principal who, String kind, Object named, @Nullable Object column, String wanted) {
        long oid = oid(SqlType.REGCLASS, named);
        Set<Right> valid =
                kind.equals("table")
                        ? Kind.TABLE.validRights()
                        : kind.equals("sequence") ? Kind.SEQUENCE.rights() : Acls.OF_COLUMNS;
        SequenceDescriptor sequence = schema.sequence(oid);
        Relation relation = sequence != null ? sequence.asRelation() : relation(oid);
        if (relation == null) {
            // An index or a composite type has no privileges.
            return names.nameOf(SqlType.REGCLASS, oid) == null
                    ? null
                    : (Boolean) onBuiltIn(who, valid, null, wanted);
        }
        if (kind.equals("sequence") && sequence == null) {
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE, "\"" + relation.name() + "\" is not a sequence");
        }
        int number =
                column instanceof String name
                        ? Acls.column(relation, name)
                        : column instanceof Long given ? given.intValue() : 0;
        if (column instanceof String name && number == 0) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_COLUMN,
                    "column \"%s\" of relation \"%s\" does not exist"
                            .formatted(name, relation.name()));
        }
        if (column != null && number >= 0 && !Acls.columns(relation).containsKey(number)) {
            return null;
        }
        boolean isReadOnly =
                sequence == null && relation instanceof SystemView && !who.isSuperuser();
        Securable object = sequence != null ? Securable.of(sequence) : Securable.of(relation);
        Set<Integer> columns =
                kind.equals("any_column") ? Acls.columns(relation).keySet() : Set.of(number);
        return any(
                wanted,
                valid,
                (right, withOption) ->
                        !(isReadOnly && WRITES.contains(right))
                                && columns.stream()
                                        .anyMatch(each ->
                                                withOption
                                                        ? who.mayGrant(right, object, each)
                                                        : right == Right.MAINTAIN
                                                                ? who.mayMaintain(object)
                                                                : who.hasOnColumn(
                                                                        right, object, each)));
    }

    private @Nullable Relation relation(long oid) {
        Relation own = schema.relation(oid);
        return own != null ? own : schema.systemView(oid);
    }

    private @Nullable Boolean onSchema(Principal who, Object named, String wanted) {
        String name = named instanceof String text ? text : Oids.schemaName(schema, (Long) named);
        if (name == null) {
            return null;
        }
        if (!schema.hasNamespace(name)) {
            throw new QuorateException(
                    ErrorCode.INVALID_SCHEMA_NAME, "schema \"" + name + "\" does not exist");
        }
        NamespaceDescriptor namespace = schema.namespace(name);
        return namespace == null
                ? onBuiltIn(who, Kind.SCHEMA.rights(), Right.USAGE, wanted)
                : on(who, Securable.of(namespace), wanted);
    }

    private @Nullable Boolean onRoutine(Principal who, long oid, String wanted) {
        RoutineDescriptor routine = schema.routine(oid);
        if (routine != null) {
            return on(who, Securable.of(routine), wanted);
        }
        ExtensionFunction member = ExtensionFunction.find(oid, schema);
        if (member != null) {
            return on(who, Securable.of(member), wanted);
        }
        return oid >= Oids.FIRST_ASSIGNED
                ? null
                : (Boolean) onBuiltIn(who, Kind.FUNCTION.rights(), Right.EXECUTE, wanted);
    }

    private @Nullable Boolean onType(Principal who, long oid, String wanted) {
        TypeDescriptor type =
                schema.type(oid) != null ? schema.type(oid) : schema.typeOfElements(oid);
        if (type != null) {
            return on(who, Securable.of(type), wanted);
        }
        return names.nameOf(SqlType.REGTYPE, oid) == null
                ? null
                : (Boolean) onBuiltIn(who, Kind.TYPE.rights(), Right.USAGE, wanted);
    }

    /// No privilege on a parameter can be granted, so only superusers have any.
    private static boolean onParameter(Principal who, String wanted) {
        for (String written : wanted.split(",", -1)) {
            if (!written.strip().matches("(?i)(SET|ALTER SYSTEM)(" + GRANT_OPTION + ")?")) {
                throw unrecognized(written);
            }
        }
        return who.isSuperuser();
    }

    private static boolean on(Principal who, Securable object, String wanted) {
        return any(
                wanted,
                object.kind().rights(),
                (right, withOption) ->
                        withOption ? who.mayGrant(right, object, 0) : who.has(right, object));
    }

    /// @param ofPublic the right that everybody has
    private static boolean onBuiltIn(
            Principal who, Set<Right> valid, @Nullable Right ofPublic, String wanted) {
        return any(
                wanted,
                valid,
                (right, withOption) -> who.isSuperuser() || (right == ofPublic && !withOption));
    }

    /// Whether any privilege of a comma-separated list is held, each with or without its grant option.
    private static boolean any(String list, Set<Right> valid, BiPredicate<Right, Boolean> isHeld) {
        boolean found = false;
        for (String written : list.split(",", -1)) {
            String text = written.strip().toUpperCase(Locale.ROOT);
            boolean withOption = text.endsWith(GRANT_OPTION);
            String word =
                    withOption ? text.substring(0, text.length() - GRANT_OPTION.length()) : text;
            if (word.equals("RULE") && valid.contains(Right.TRIGGER)) {
                // An obsolete privilege on tables, which nobody has. pgjdbc still asks for it.
                continue;
            }
            String name = word.equals("TEMP") ? "TEMPORARY" : word;
            Right right =
                    valid.stream()
                            .filter(each -> each.name().equals(name))
                            .findAny()
                            .orElseThrow(() -> unrecognized(written));
            found |= isHeld.test(right, withOption);
        }
        return found;
    }

    private static boolean hasRole(Principal who, long role, String list) {
        boolean found = false;
        for (String written : list.split(",", -1)) {
            found |=
                    switch (written.strip().toUpperCase(Locale.ROOT)) {
                        case "USAGE" -> who.hasPrivilegesOf(role);
                        case "MEMBER" -> who.isMemberOf(role);
                        case "SET" -> who.maySetRole(role);
                        case "USAGE WITH GRANT OPTION",
                                "USAGE WITH ADMIN OPTION",
                                "SET WITH GRANT OPTION",
                                "SET WITH ADMIN OPTION",
                                "MEMBER WITH GRANT OPTION",
                                "MEMBER WITH ADMIN OPTION" ->
                                who.isAdminOf(role);
                        default -> throw unrecognized(written);
                    };
        }
        return found;
    }

    private SqlArray usual(String letter, long owner) {
        // Unlike pg_default_acl, this function has a small letter for sequences.
        Kind kind =
                Arrays.stream(Kind.values())
                        .filter(each ->
                                letter.equals(
                                        each == Kind.SEQUENCE
                                                ? "s"
                                                : String.valueOf(each.letter())))
                        .findAny()
                        .orElse(null);
        List<Grant> grants =
                kind != null
                        ? Acls.usual(kind, owner)
                        : switch (letter) {
                            case "c" -> List.of();
                            case "l" -> Acls.usual(Kind.TYPE, owner);
                            case "F", "S" ->
                                    List.of(
                                            new Grant(
                                                    owner,
                                                    owner,
                                                    0,
                                                    Set.of(Right.USAGE),
                                                    Set.of()));
                            case "t" ->
                                    List.of(
                                            new Grant(
                                                    owner,
                                                    owner,
                                                    0,
                                                    Set.of(Right.CREATE),
                                                    Set.of()));
                            default ->
                                    throw new QuorateException(
                                            ErrorCode.INVALID_PARAMETER_VALUE,
                                            "unrecognized objtype abbreviation: " + letter);
                        };
        if (kind == Kind.TABLE) {
            grants = Acls.listedOnTable(schema, owner, grants);
        }
        return SqlArray.of(
                SqlType.ACLITEM, grants.stream().map(grant -> Acls.item(schema, grant)).toList());
    }

    /// Records of grantor, grantee, privilege and whether it is grantable.
    private Iterator<?> explode(SqlArray items) {
        List<List<TypedDatum>> rows = new ArrayList<>();
        for (Object each : items.toArray()) {
            AclItem item = AclFunctions.itemOf(each);
            for (Right right : Right.values()) {
                if (item.has(right.letter())) {
                    rows.add(
                            List.of(
                                    new TypedDatum(SqlType.OID, roleInItem(item.grantor())),
                                    new TypedDatum(SqlType.OID, roleInItem(item.grantee())),
                                    new TypedDatum(SqlType.TEXT, right.name()),
                                    new TypedDatum(
                                            SqlType.BOOL, item.hasGrantOption(right.letter()))));
                }
            }
        }
        return rows.iterator();
    }

    private long roleInItem(String name) {
        return name.isEmpty() ? RightsDescriptor.PUBLIC : role(name, false);
    }

    private String makeItem(long grantee, long grantor, String privileges, boolean isGrantable) {
        Set<Right> rights = EnumSet.noneOf(Right.class);
        var _ = any(privileges, EnumSet.allOf(Right.class), (right, _) -> rights.add(right));
        return Acls.item(
                schema, new Grant(grantee, grantor, 0, rights, isGrantable ? rights : Set.of()));
    }

    private long role(Object named, boolean mayBePublic) {
        if (named instanceof Long oid) {
            return oid;
        }
        return mayBePublic && named.equals("public")
                ? RightsDescriptor.PUBLIC
                : RoleDirectory.require(asker.schema(), (String) named).oid();
    }

    private long oid(SqlType regType, Object named) {
        Long oid = named instanceof Long given ? given : names.oidOf(regType, (String) named);
        if (oid == null) {
            throw ObjectNames.undefined(regType, (String) named);
        }
        return oid;
    }

    private static QuorateException unrecognized(String privilege) {
        return new QuorateException(
                ErrorCode.INVALID_PARAMETER_VALUE,
                "unrecognized privilege type: \"" + privilege.strip() + "\"");
    }
}
