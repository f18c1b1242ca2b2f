package io.quorate.sql.ddl.routine;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.OperatorDescriptor;
import io.quorate.sql.catalog.copy.RecordCopy;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.parse.ast.OperatorName;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Defines an operator or changes its attributes, and links it with its commutator and negator.
final class OperatorBuilder {
    private static final Set<String> ALTERABLE =
            Set.of("commutator", "negator", "restrict", "join", "hashes", "merges");
    private static final Set<String> FIXED = Set.of("leftarg", "rightarg", "function", "procedure");

    /// The built-in selectivity estimators have these names, followed by `sel` or `joinsel`.
    private static final String ESTIMATORS =
            "n?eq|scalar[lg][te]|area|position|cont|matching|(ic)?(n?like|regex(eq|ne))|prefix|network|arraycont|tsmatch";

    private static final String SYMBOL = "(?!.*(--|/\\*))[-+*/<>=~!@#%^&|`?]{1,63}";

    private final RoutineSession session;
    private final UsedObjects used;
    private final DefinitionOptions options;
    private final Function<OperatorName, String> creationSchema;

    /// @param creationSchema gives the schema for a new operator, and checks CREATE on it
    OperatorBuilder(
            RoutineSession session,
            DefinitionOptions options,
            Function<OperatorName, String> creationSchema) {
        this.session = session;
        this.options = options;
        this.creationSchema = creationSchema;
        used = new UsedObjects(session);
    }

    void create(OperatorName name) {
        String namespace = creationSchema.apply(name);
        options.namesBesides(ALTERABLE).stream()
                .filter(each -> !FIXED.contains(each))
                .forEach(each -> session.warn("42601", unrecognized(each)));
        String functionOption = options.has("function") ? "function" : "procedure";
        if (!options.has(functionOption)) {
            throw RoutineBuilder.invalid("operator function must be specified");
        }
        List<Long> types = operandTypes();
        UsedObjects.UsedFunction function = used.function(options.name(functionOption), types);
        if (function.returnsSet()) {
            throw DdlErrors.unsupported("an operator that returns a set", 0);
        }
        OperatorDescriptor shell =
                used.schema().findOperator(namespace, name.symbol(), types, List.of());
        if (shell == null) {
            shell = OperatorDescriptor.shell(session.newId(), namespace, name.symbol(), types);
        } else if (shell.isShell()) {
            requireOwner(shell);
        } else {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_FUNCTION, "operator " + name.symbol() + " already exists");
        }
        OperatorDescriptor operator =
                new OperatorDescriptor(
                        shell.oid(),
                        namespace,
                        name.symbol(),
                        types,
                        function.result(),
                        function.oid(),
                        0,
                        0,
                        null,
                        null,
                        false,
                        false);
        // It may be its own commutator.
        session.changes().put(operator);
        setAttributes(operator);
    }

    void alter(OperatorDescriptor operator) {
        List<String> others = options.namesBesides(ALTERABLE);
        if (!others.isEmpty()) {
            String name = others.getFirst();
            throw new QuorateException(
                    ErrorCode.SYNTAX_ERROR,
                    FIXED.contains(name)
                            ? "operator attribute \"" + name + "\" cannot be changed"
                            : unrecognized(name));
        }
        setAttributes(operator);
    }

    private List<Long> operandTypes() {
        if (!options.has("rightarg")) {
            throw options.has("leftarg")
                    ? RoutineBuilder.invalid("operator right argument type must be specified")
                            .withDetail("Postfix operators are not supported.")
                    : RoutineBuilder.invalid("operator argument types must be specified");
        }
        return Stream.of("leftarg", "rightarg")
                .filter(options::has)
                .map(side -> used.type(options.type(side)))
                .toList();
    }

    private void setAttributes(OperatorDescriptor old) {
        requireFittingTypes(old);
        long commutator =
                link(
                        old,
                        "commutator",
                        old.operandTypes().reversed(),
                        OperatorDescriptor::commutator);
        long negator = link(old, "negator", old.operandTypes(), OperatorDescriptor::negator);
        if (negator == old.oid()) {
            throw RoutineBuilder.invalid("operator cannot be its own negator");
        }
        session.changes()
                .put(
                        new OperatorDescriptor(
                                old.oid(),
                                old.schema(),
                                old.name(),
                                old.operandTypes(),
                                old.resultType(),
                                old.function(),
                                commutator,
                                negator,
                                estimator("restrict", "sel", old.restrictEstimator()),
                                estimator("join", "joinsel", old.joinEstimator()),
                                options.has("hashes") ? options.flag("hashes") : old.hashes(),
                                options.has("merges") ? options.flag("merges") : old.merges()));
        if (options.has("commutator")
                && used.schema().object(commutator) instanceof OperatorDescriptor other
                && !OperatorDescriptor.exists(other.commutator(), used.schema())) {
            session.changes()
                    .put(
                            RecordCopy.of(other)
                                    .set(OperatorDescriptor::commutator)
                                    .to(old.oid())
                                    .build());
        }
        if (options.has("negator")
                && used.schema().object(negator) instanceof OperatorDescriptor other
                && !OperatorDescriptor.exists(other.negator(), used.schema())) {
            session.changes()
                    .put(
                            RecordCopy.of(other)
                                    .set(OperatorDescriptor::negator)
                                    .to(old.oid())
                                    .build());
        }
        if (ALTERABLE.stream().anyMatch(options::has)) {
            session.notice(
                    "00000",
                    "the optimization clauses of an operator are stored, but have no effect on plans");
        }
    }

    private void requireFittingTypes(OperatorDescriptor operator) {
        if (operator.operandTypes().size() == 1) {
            refuse("commutator", "binary", "have commutators");
            refuseJoinAttributes("binary");
        }
        if (operator.resultType() != SqlType.BOOL.oid()) {
            refuse("negator", "boolean", "have negators");
            refuse("restrict", "boolean", "have restriction selectivity");
            refuseJoinAttributes("boolean");
        }
    }

    private void refuseJoinAttributes(String kind) {
        refuse("join", kind, "have join selectivity");
        refuse("merges", kind, "merge join");
        refuse("hashes", kind, "hash");
    }

    private void refuse(String option, String kind, String ability) {
        if (options.has(option)) {
            throw RoutineBuilder.invalid("only " + kind + " operators can " + ability);
        }
    }

    /// Finds the operator that an option names, or creates a shell for it.
    private long link(
            OperatorDescriptor operator,
            String option,
            List<Long> types,
            Function<OperatorDescriptor, Long> component) {
        long before = component.apply(operator);
        if (!options.has(option)) {
            return before;
        }
        OperatorName name = options.operator(option);
        long oid = used.lookup().operator(name, types);
        if (oid != before && OperatorDescriptor.exists(before, used.schema())) {
            throw RoutineBuilder.invalid(
                    "operator attribute \""
                            + option
                            + "\" cannot be changed if it has already been set");
        }
        if (oid == 0) {
            if (!name.symbol().matches(SYMBOL)) {
                throw new QuorateException(
                        ErrorCode.INVALID_NAME,
                        "\"" + name.symbol() + "\" is not a valid operator name");
            }
            oid = session.newId();
            session.changes()
                    .put(
                            OperatorDescriptor.shell(
                                    oid, creationSchema.apply(name), name.symbol(), types));
        } else if (oid != operator.oid()
                && used.schema().object(oid) instanceof OperatorDescriptor other) {
            requireOwner(other);
        }
        return oid;
    }

    private @Nullable String estimator(String option, String suffix, @Nullable String before) {
        if (!options.has(option)) {
            return before;
        }
        if (options.isNone(option)) {
            return null;
        }
        QualifiedName name = options.name(option);
        String written = String.join(".", name.parts());
        if (!written.matches("(pg_catalog\\.)?(" + ESTIMATORS + ")" + suffix)) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_FUNCTION,
                    "function %s(internal, oid, internal, %s) does not exist"
                            .formatted(
                                    written,
                                    option.equals("join") ? "smallint, internal" : "integer"));
        }
        return name.last();
    }

    private void requireOwner(OperatorDescriptor operator) {
        session.principal().requireOwner(Securable.of(operator, used.schema()));
    }

    private static String unrecognized(String attribute) {
        return "operator attribute \"" + attribute + "\" not recognized";
    }
}
