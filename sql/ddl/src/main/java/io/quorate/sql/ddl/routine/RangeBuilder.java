package io.quorate.sql.ddl.routine;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor.Mode;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.listing.DefaultNames;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.ddl.resolve.ColumnCollations;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.resolve.UserTypes;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.kind.Persistence;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.StringTypes;
import io.quorate.sql.type.TypeCategory;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.value.Datums;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// Carries out CREATE TYPE … AS RANGE: stores the range type, its multirange type and their constructors.
public final class RangeBuilder {
    private static final Set<String> ATTRIBUTES =
            Set.of(
                    "subtype",
                    "subtype_opclass",
                    "collation",
                    "canonical",
                    "subtype_diff",
                    "multirange_type_name");

    private final RoutineSession session;
    private final UsedObjects used;
    private final QualifiedName name;
    private final DefinitionOptions options;

    public RangeBuilder(ObjectStatement.CreateRange statement, RoutineSession session) {
        this.session = session;
        used = new UsedObjects(session);
        name = statement.name();
        options = new DefinitionOptions(statement.options());
    }

    public void create() {
        String namespace = freeSchemaFor(name);
        List<String> unknown = options.namesBesides(ATTRIBUTES);
        if (!unknown.isEmpty()) {
            throw new QuorateException(
                    ErrorCode.SYNTAX_ERROR,
                    "type attribute \"" + unknown.getFirst() + "\" not recognized");
        }
        SqlType subtype = subtype();
        if (options.has("canonical")) {
            throw DdlErrors.unsupported("a canonical function", 0);
        }
        if (options.has("subtype_opclass")) {
            requireDefaultClass(subtype);
        }
        var range =
                new TypeDescriptor.RangeType(
                        session.newId(),
                        session.newId(),
                        namespace,
                        name.last(),
                        subtype,
                        session.newId(),
                        collation(subtype),
                        difference(subtype));
        session.changes().put(range);
        QualifiedName written =
                options.has("multirange_type_name")
                        ? options.name("multirange_type_name")
                        : new QualifiedName(List.of(namespace, multirangeName()), 0);
        var multirange =
                new TypeDescriptor.MultirangeType(
                        range.multirangeOid(),
                        session.newId(),
                        freeSchemaFor(written),
                        written.last(),
                        range.type());
        session.changes().put(multirange);
        long bound = subtype.oid();
        putConstructor(range, "range_constructor2", Mode.IN, List.of(bound, bound));
        putConstructor(
                range,
                "range_constructor3",
                Mode.IN,
                List.of(bound, bound, (long) SqlType.TEXT.oid()));
        putConstructor(multirange, "multirange_constructor0", Mode.IN, List.of());
        putConstructor(multirange, "multirange_constructor1", Mode.IN, List.of(range.oid()));
        putConstructor(
                multirange, "multirange_constructor2", Mode.VARIADIC, List.of(range.arrayOid()));
    }

    /// Returns the schema for a new type, after checking that the role may create it there.
    private String freeSchemaFor(QualifiedName type) {
        String namespace = ObjectNames.creationSchema(type, Persistence.PERMANENT, session);
        if (Schema.isTemporary(namespace)) {
            throw DdlErrors.unsupported("a temporary range type", 0);
        }
        session.principal().requireOnSchema(Right.CREATE, namespace);
        UserTypes.free(type, namespace, used.schema());
        return namespace;
    }

    private String multirangeName() {
        String range = name.last();
        return range.contains("range")
                ? StringTypes.fitName(range.replaceFirst("range", "multirange"))
                : DefaultNames.choose(range, "", "multirange", _ -> true);
    }

    private SqlType subtype() {
        if (!options.has("subtype")) {
            throw new QuorateException(
                    ErrorCode.SYNTAX_ERROR, "type attribute \"subtype\" is required");
        }
        long oid = used.type(options.type("subtype"));
        SqlType type = RoutineTypes.of(oid, used.schema());
        if (type.category() == TypeCategory.PSEUDO || type.kind() == TypeKind.UNKNOWN) {
            throw new QuorateException(
                    ErrorCode.DATATYPE_MISMATCH, "range subtype cannot be " + used.format(oid));
        }
        if (!Datums.isComparable(type)
                || type.sameTypeAs(SqlType.REFCURSOR)
                || type.sameTypeAs(SqlType.PG_NODE_TREE)) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_OBJECT,
                    "data type %s has no default operator class for access method \"btree\""
                            .formatted(used.format(oid)));
        }
        if (oid != type.oid()
                || type.element() != null
                || type.kind() == TypeKind.RECORD
                || type.kind() == TypeKind.OID) {
            throw DdlErrors.unsupported(
                    "a range over a domain, array, range, composite or object identifier type", 0);
        }
        if (type.kind() == TypeKind.JSONB && used.schema().defaultLocale() != null) {
            throw DdlErrors.unsupported(
                    "a range over jsonb in a database with an ICU collation", 0);
        }
        return type;
    }

    private void requireDefaultClass(SqlType subtype) {
        String written = options.name("subtype_opclass").last();
        String input =
                switch (subtype.kind()) {
                    case ENUM -> "enum";
                    case VARCHAR -> "text";
                    default -> subtype.name();
                };
        if (!written.equals(input + "_ops")) {
            throw DdlErrors.unsupported("a range with the operator class " + written, 0);
        }
    }

    /// Bounds are compared without a locale.
    private long collation(SqlType subtype) {
        if (!Collation.appliesTo(subtype)) {
            if (options.has("collation")) {
                throw new QuorateException(
                        ErrorCode.WRONG_OBJECT_TYPE,
                        "range collation specified but subtype does not support collation");
            }
            return 0;
        }
        Collation collation =
                ColumnCollations.of(
                        options.has("collation") ? options.name("collation") : null,
                        subtype,
                        null,
                        session);
        if (ColumnCollations.localeOf(subtype, collation, session) != null) {
            throw DdlErrors.unsupported("a range with an ICU collation", 0)
                    .withHint("Specify collation = \"C\".");
        }
        return Objects.requireNonNullElse(collation, Collation.DEFAULT).oid();
    }

    private long difference(SqlType subtype) {
        if (!options.has("subtype_diff")) {
            return 0;
        }
        QualifiedName written = options.name("subtype_diff");
        UsedObjects.UsedFunction function =
                used.function(written, Collections.nCopies(2, (long) subtype.oid()));
        boolean returnsFloat = function.result() == SqlType.FLOAT8.oid();
        if (!returnsFloat || function.volatility() != Volatility.IMMUTABLE) {
            throw new QuorateException(
                    ErrorCode.INVALID_OBJECT_DEFINITION,
                    "range subtype diff function %s must %s"
                            .formatted(
                                    used.describe(written, function.inputs()),
                                    returnsFloat
                                            ? "be immutable"
                                            : "return type double precision"));
        }
        return function.oid();
    }

    private void putConstructor(
            TypeDescriptor type, String implementation, Mode mode, List<Long> inputs) {
        if (used.schema().findRoutines(type.schema(), type.name(), List.of()).stream()
                .anyMatch(each -> each.inputTypes().equals(inputs))) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_FUNCTION,
                    "function \"" + type.name() + "\" already exists with same argument types");
        }
        boolean isStrict = type instanceof TypeDescriptor.MultirangeType;
        session.changes()
                .put(
                        new RoutineDescriptor(
                                session.newId(),
                                type.schema(),
                                type.name(),
                                RoutineDescriptor.Kind.FUNCTION,
                                inputs.stream()
                                        .map(input ->
                                                new RoutineDescriptor.Parameter(
                                                        "", mode, input, null))
                                        .toList(),
                                type.oid(),
                                false,
                                new RoutineDescriptor.Source(
                                        RoutineDescriptor.INTERNAL, implementation),
                                new RoutineDescriptor.Attributes(
                                        Volatility.IMMUTABLE,
                                        isStrict,
                                        false,
                                        false,
                                        's',
                                        1,
                                        0,
                                        List.of())));
    }
}
