package io.quorate.sql.bind.routine;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.bind.resolve.TypeBinder;
import io.quorate.sql.bind.resolve.UserCasts;
import io.quorate.sql.bind.resolve.UserOperators;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.OperatorDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor.Kind;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.builtin.ExtensionFunction;
import io.quorate.sql.catalog.builtin.LaterBuiltIns;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.RelationColumn;
import io.quorate.sql.function.Routine;
import io.quorate.sql.function.SqlFunction;
import io.quorate.sql.function.SqlOperator;
import io.quorate.sql.function.WrittenArguments;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.function.resolve.Overloads;
import io.quorate.sql.parse.ast.OperatorName;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.RoutineCommand;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.cast.Casts;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Finds a routine by its signature, and the types that signatures name.
public final class RoutineLookup {
    /// The functions of `pg_catalog` have lower oids than those of extensions.
    private static final int CORE_OIDS_END = 10_000;

    private final Functions functions;
    private final BindContext context;
    private final Schema schema;

    public RoutineLookup(Functions functions, BindContext context) {
        this.functions = functions;
        this.context = context;
        schema = context.schema();
    }

    /// The oid for a [RoutineDescriptor], disregarding SETOF and modifiers. Throws UNDEFINED_OBJECT.
    public long typeOid(RoutineCommand.WrittenType written) {
        TypeName type = written.name();
        if (written.isOfColumn()) {
            return typeOfColumn(type.name());
        }
        QualifiedName name = type.name();
        if (!type.isArray()
                && (name.qualifier().isEmpty()
                        || name.qualifier().equals(List.of(Schema.PG_CATALOG)))) {
            if (name.last().equals(RoutineTypes.TRIGGER.name())) {
                return RoutineTypes.TRIGGER.oid();
            }
            if (List.of("event_trigger", "internal", "cstring", "language_handler")
                            .contains(name.last())
                    && TypeBinder.made(type, context) == null) {
                throw Errors.unsupported("a routine with the type " + name.last(), type.position());
            }
        }
        TypeDescriptor made = TypeBinder.made(type, context);
        if (made != null && !type.isArray()) {
            return made.oid();
        }

        SqlType resolved =
                TypeBinder.resolve(
                        new TypeName(
                                name,
                                type.modifiers(),
                                type.arrayBounds(),
                                type.intervalFields(),
                                false,
                                type.position()),
                        context);
        long declared = DeclaredDomains.oidOf(made, type.isArray());
        return declared == 0 ? resolved.oid() : declared;
    }

    private long typeOfColumn(QualifiedName name) {
        QualifiedName table = new QualifiedName(name.qualifier(), name.position());
        Relation relation = schema.find(schemaOf(table), table.last(), context.searchPath());
        if (relation == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_TABLE,
                    "relation \"" + String.join(".", table.parts()) + "\" does not exist");
        }
        for (RelationColumn column : relation.columns()) {
            if (column.name().equals(name.last())) {
                return column instanceof ColumnDescriptor stored && stored.domain() != 0
                        ? stored.domain()
                        : column.type().oid();
            }
        }
        throw new QuorateException(
                ErrorCode.UNDEFINED_COLUMN,
                "column \""
                        + name.last()
                        + "\" of relation \""
                        + table.last()
                        + "\" does not exist");
    }

    /// The user's routine that a statement names. Throws UNDEFINED_FUNCTION.
    public RoutineDescriptor require(ObjectKind kind, RoutineCommand.Signature signature) {
        RoutineDescriptor routine = find(kind, signature);
        if (routine != null) {
            return routine;
        }
        String noun = kind == ObjectKind.ROUTINE ? "function" : kind.sql().toLowerCase(Locale.ROOT);
        throw new QuorateException(
                ErrorCode.UNDEFINED_FUNCTION,
                signature.parameters() == null
                        ? "could not find a "
                                + noun
                                + " named \""
                                + String.join(".", signature.name().parts())
                                + "\""
                        : noun + " " + shown(signature) + " does not exist");
    }

    /// As [#require], but null if there is none.
    public @Nullable RoutineDescriptor find(ObjectKind kind, RoutineCommand.Signature signature) {
        QualifiedName name = signature.name();
        String namespace = schemaOf(name);
        if (namespace != null
                && !namespace.equals(Schema.TEMPORARY)
                && !schema.hasNamespace(namespace)) {
            throw new QuorateException(
                    ErrorCode.INVALID_SCHEMA_NAME, "schema \"" + namespace + "\" does not exist");
        }
        List<RoutineDescriptor> found = matching(kind, signature);
        if (found.size() > 1) {
            throw ambiguous(kind, name);
        }
        if (found.isEmpty()) {
            Routine builtIn =
                    signature.parameters() == null
                            ? null
                            : builtIn(name, inputs(signature.parameters()));
            if (builtIn != null && takesName(builtIn, namespace)) {
                throw Errors.unsupported("changing a built-in function", name.position());
            }
            return null;
        }
        requireKind(found.getFirst().kind(), kind, signature);
        return found.getFirst();
    }

    /// Whether a statement that finds no user's routine means this built-in one.
    private boolean takesName(Routine builtIn, @Nullable String namespace) {
        ExtensionFunction member = ExtensionFunction.find(builtIn.oid(), schema);
        if (namespace != null && member == null) {
            return true;
        }
        return !LaterBuiltIns.isFunction(builtIn.oid())
                && (namespace == null || (member != null && namespace.equals(member.namespace())));
    }

    /// Returns the built-in function of an extension that a statement names. Returns null if there
    /// is none, or if a user's routine fits too.
    public @Nullable ExtensionFunction findOfExtension(
            ObjectKind kind, RoutineCommand.Signature signature) {
        QualifiedName name = signature.name();
        List<ExtensionFunction> members = extensionFunctions(name);
        if (members.isEmpty() || !matching(kind, signature).isEmpty()) {
            return null;
        }
        List<RoutineCommand.Parameter> parameters = signature.parameters();
        List<Long> types = parameters == null ? null : inputs(parameters);
        List<ExtensionFunction> found =
                members.stream()
                        .filter(each ->
                                types == null
                                        ? isOfKind(each.kind(), kind)
                                        : takesExactly(each.routine(), types))
                        .toList();
        if (found.isEmpty()) {
            return null;
        }
        boolean mayMeanCoreFunction =
                types == null
                        && name.qualifier().isEmpty()
                        && functions.named(name.last()).stream()
                                .anyMatch(each -> each.oid() < CORE_OIDS_END);
        if (found.size() > 1 || mayMeanCoreFunction) {
            throw ambiguous(kind, name);
        }
        requireKind(found.getFirst().kind(), kind, signature);
        return found.getFirst();
    }

    /// As in a call, a name without a schema also finds the members that are off the search path.
    private List<ExtensionFunction> extensionFunctions(QualifiedName name) {
        String namespace = schemaOf(name);
        return functions.named(name.last()).stream()
                .map(each -> ExtensionFunction.find(each.oid(), schema))
                .filter(Objects::nonNull)
                .filter(each -> namespace == null || namespace.equals(each.namespace()))
                .toList();
    }

    private static QuorateException ambiguous(ObjectKind kind, QualifiedName name) {
        String noun = kind.sql().toLowerCase(Locale.ROOT);
        return new QuorateException(
                        ErrorCode.AMBIGUOUS_FUNCTION,
                        noun + " name \"" + String.join(".", name.parts()) + "\" is not unique")
                .withHint("Specify the argument list to select the " + noun + " unambiguously.");
    }

    private void requireKind(Kind actual, ObjectKind kind, RoutineCommand.Signature signature) {
        if (!isOfKind(actual, kind)) {
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE,
                    kind == ObjectKind.AGGREGATE
                            ? "function " + shown(signature) + " is not an aggregate"
                            : shown(signature)
                                    + " is not a "
                                    + kind.sql().toLowerCase(Locale.ROOT));
        }
    }

    /// Those that no routine in an earlier schema hides. A procedure may also be named by the types of all its parameters.
    private List<RoutineDescriptor> matching(ObjectKind kind, RoutineCommand.Signature signature) {
        List<RoutineCommand.Parameter> parameters = signature.parameters();
        List<Long> types = parameters == null ? null : inputs(parameters);
        boolean mayListOutputs =
                parameters != null
                        && kind != ObjectKind.FUNCTION
                        && parameters.stream().allMatch(each -> each.mode() == null);
        Map<List<Long>, RoutineDescriptor> visible = new LinkedHashMap<>();
        for (RoutineDescriptor routine : named(signature.name())) {
            boolean matches =
                    types == null
                            ? isOfKind(routine.kind(), kind)
                            : routine.inputTypes().equals(types)
                                    || (mayListOutputs
                                            && routine.kind() == Kind.PROCEDURE
                                            && routine.parameters().stream()
                                                    .map(RoutineDescriptor.Parameter::typeOid)
                                                    .toList()
                                                    .equals(types));
            if (matches) {
                visible.putIfAbsent(routine.inputTypes(), routine);
            }
        }
        return List.copyOf(visible.values());
    }

    private static boolean isOfKind(Kind actual, ObjectKind kind) {
        return switch (kind) {
            case FUNCTION -> actual != Kind.PROCEDURE;
            case PROCEDURE -> actual == Kind.PROCEDURE;
            case AGGREGATE -> actual == Kind.AGGREGATE;
            default -> true;
        };
    }

    public List<RoutineDescriptor> named(QualifiedName name) {
        return schema.findRoutines(schemaOf(name), name.last(), context.searchPath());
    }

    /// Whether a name means a user's routine instead of a built-in function with the same arguments.
    public boolean hides(RoutineDescriptor own, QualifiedName name, int builtIn) {
        return LaterBuiltIns.hidesFunction(own, name, builtIn, schema, context.searchPath());
    }

    /// The oids of the types of the input parameters.
    public List<Long> inputs(List<RoutineCommand.Parameter> parameters) {
        return parameters.stream()
                .filter(each -> !"out".equals(each.mode()))
                .map(each -> typeOid(each.type()))
                .toList();
    }

    /// The built-in routine with exactly these input types.
    public @Nullable Routine builtIn(QualifiedName name, List<Long> types) {
        return builtIns(name).stream()
                .filter(each -> takesExactly(each, types))
                .findFirst()
                .orElse(null);
    }

    private static boolean takesExactly(Routine routine, List<Long> types) {
        return routine.argumentTypes().stream()
                .map(type -> (long) type.oid())
                .toList()
                .equals(types);
    }

    public List<Routine> builtIns(QualifiedName name) {
        boolean isOfCatalog =
                name.qualifier().isEmpty() || name.qualifier().equals(List.of(Schema.PG_CATALOG));
        return AvailableExtension.providing(name.parts(), schema) != null
                        || (isOfCatalog && AvailableExtension.neededBy(name.parts()) == null)
                ? functions.named(name.last())
                : extensionFunctions(name).stream().map(ExtensionFunction::routine).toList();
    }

    /// The oid of the built-in or user's operator with exactly these operand types; 0 if there is none.
    public long operator(OperatorName name, List<Long> types) {
        String namespace = name.schema().isEmpty() ? null : name.schema().getLast();
        List<String> path = context.searchPath();
        OperatorDescriptor own = schema.findOperator(namespace, name.symbol(), types, path);
        if (own != null
                && (namespace != null
                        || path.indexOf(own.schema()) < path.indexOf(Schema.PG_CATALOG))) {
            return own.oid();
        }
        SqlOperator builtIn = functions.operators().exact(name.symbol(), types);
        if (builtIn != null
                && UserOperators.isBuiltInFound(builtIn.oid(), namespace, schema)
                && (own == null
                        || !(LaterBuiltIns.predatesOperator(own, builtIn.oid(), schema)
                                || AvailableExtension.isOffPath(builtIn.oid(), schema, path)))) {
            return builtIn.oid();
        }
        return own == null ? 0 : own.oid();
    }

    /// The error for an [#operator] that does not exist.
    public QuorateException missingOperator(OperatorName name, List<Long> types) {
        return new QuorateException(
                ErrorCode.UNDEFINED_FUNCTION,
                "operator does not exist: " + UserOperators.describe(name.text(), types, context));
    }

    /// A function that an aggregate calls.
    public record Step(long oid, SqlType resultType, boolean isStrict) {}

    /// The function that takes values of these types as they are. Throws UNDEFINED_FUNCTION.
    public Step step(QualifiedName name, List<SqlType> arguments) {
        Step found = null;
        for (Routine routine : builtIns(name)) {
            if (routine instanceof SqlFunction function
                    && !function.returnsSet()
                    && takes(function.argumentTypes(), arguments, found == null)) {
                found =
                        new Step(
                                function.oid(),
                                resultOf(
                                        function.resultType(), function.argumentTypes(), arguments),
                                function.strict());
            }
        }
        Step builtIn = found;
        for (RoutineDescriptor routine : named(name).reversed()) {
            if (builtIn != null && !hides(routine, name, (int) builtIn.oid())) {
                continue;
            }
            List<SqlType> types =
                    routine.inputTypes().stream().map(oid -> RoutineTypes.of(oid, schema)).toList();
            if (routine.kind() == Kind.FUNCTION
                    && !routine.returnsSet()
                    && takes(
                            types,
                            arguments,
                            found == null
                                    || LaterBuiltIns.predatesFunction(
                                            routine, (int) found.oid(), schema))) {
                found =
                        new Step(
                                routine.oid(),
                                resultOf(
                                        RoutineTypes.of(routine.typeOid(), schema),
                                        types,
                                        arguments),
                                routine.attributes().isStrict());
            }
        }
        if (found == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_FUNCTION,
                    "function "
                            + String.join(".", name.parts())
                            + "("
                            + WrittenArguments.of(arguments).describe()
                            + ") does not exist");
        }
        return found;
    }

    /// @param mayRelabel whether a type that differs only by name will do
    private static boolean takes(
            List<SqlType> declared, List<SqlType> arguments, boolean mayRelabel) {
        return declared.size() == arguments.size()
                && IntStream.range(0, declared.size())
                        .allMatch(i ->
                                declared.get(i).sameTypeAs(arguments.get(i))
                                        || (mayRelabel
                                                && !arguments.get(i).isPolymorphic()
                                                && Casts.isBinaryCoercible(
                                                        arguments.get(i), declared.get(i))));
    }

    private SqlType resultOf(SqlType result, List<SqlType> declared, List<SqlType> arguments) {
        return arguments.stream().anyMatch(SqlType::isPolymorphic)
                ? result
                : Overloads.actualTypes(declared, arguments, UserCasts.none(schema)).apply(result);
    }

    /// As `f(integer, text)`.
    public String shown(RoutineCommand.Signature signature) {
        List<RoutineCommand.Parameter> parameters = signature.parameters();
        return String.join(".", signature.name().parts())
                + inputs(parameters == null ? List.of() : parameters).stream()
                        .map(oid -> RoutineTypes.format(oid, schema, context.searchPath()))
                        .collect(Collectors.joining(", ", "(", ")"));
    }

    private @Nullable String schemaOf(QualifiedName name) {
        schema.refuseOtherDatabase(name.parts());
        return name.qualifier().isEmpty() ? null : name.qualifier().getLast();
    }
}
