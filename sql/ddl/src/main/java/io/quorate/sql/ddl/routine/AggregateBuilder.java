package io.quorate.sql.ddl.routine;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Securable;
import io.quorate.sql.bind.routine.RoutineLookup.Step;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.builtin.ExtensionFunction;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.OperatorName;
import io.quorate.sql.parse.ast.RoutineCommand;
import io.quorate.sql.parse.ast.RoutineCommand.DefinitionOption;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeCategory;
import io.quorate.sql.type.cast.Casts;
import io.quorate.sql.type.encoding.TypeText;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Makes a descriptor, still without an oid, of CREATE AGGREGATE.
final class AggregateBuilder {
    private static final Set<String> SUPPORTED =
            Set.of(
                    "sfunc",
                    "stype",
                    "initcond",
                    "finalfunc",
                    "finalfunc_extra",
                    "combinefunc",
                    "sortop",
                    "parallel");

    private final RoutineSession session;
    private final String namespace;
    private final Schema schema;
    private final RoutineBuilder builder;
    private final Map<String, DefinitionOption> options = new HashMap<>();

    AggregateBuilder(RoutineSession session, String namespace) {
        this.session = session;
        this.namespace = namespace;
        schema = session.changes().known();
        builder = new RoutineBuilder(session, namespace);
    }

    RoutineDescriptor aggregate(RoutineCommand.CreateAggregate create) {
        for (DefinitionOption option : create.options()) {
            String name = option.name().text().replaceFirst("1$", "");
            if (!SUPPORTED.contains(name)) {
                throw DdlErrors.unsupported(
                        "the aggregate attribute " + name.toUpperCase(Locale.ROOT),
                        option.name().position());
            }
            options.put(name, option);
        }
        List<RoutineDescriptor.Parameter> parameters =
                builder.parameters(create.parameters(), RoutineDescriptor.Kind.AGGREGATE);
        if (parameters.stream().anyMatch(each -> each.mode().isOutput())) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED, "aggregates cannot have output arguments");
        }
        List<SqlType> inputs =
                parameters.stream().map(each -> RoutineTypes.of(each.typeOid(), schema)).toList();
        long stateOid = builder.typeOid(new RoutineCommand.WrittenType(required("stype"), false));
        SqlType state = RoutineTypes.of(stateOid, schema);
        RoutineBuilder.requireDetermined(state, inputs, "transition");
        if (state.category() == TypeCategory.PSEUDO && !state.isPolymorphic()) {
            throw RoutineBuilder.invalid(
                    "aggregate transition data type cannot be " + state.format());
        }
        List<SqlType> all = Stream.concat(Stream.of(state), inputs.stream()).toList();
        String initial = text("initcond");
        Step transition = stateStep("sfunc", "transition", all);
        if (transition.isStrict()
                && initial == null
                && (inputs.isEmpty() || !Casts.isBinaryCoercible(inputs.getFirst(), state))) {
            throw RoutineBuilder.invalid(
                    "must not omit initial value when transition function is strict and transition type is not compatible with input type");
        }
        if (initial != null && !state.isPolymorphic()) {
            TypeText.decode(state, initial, session.format());
        }
        boolean hasExtra =
                options.containsKey("finalfunc_extra")
                        && !"false".equalsIgnoreCase(text("finalfunc_extra"));
        Step finisher =
                options.containsKey("finalfunc")
                        ? step("finalfunc", hasExtra ? all : List.of(state))
                        : null;
        if (finisher != null && hasExtra && finisher.isStrict()) {
            throw RoutineBuilder.invalid(
                    "final function with extra arguments must not be declared STRICT");
        }
        long combine =
                options.containsKey("combinefunc")
                        ? stateStep("combinefunc", "combine", List.of(state, state)).oid()
                        : 0;
        String parallel =
                Objects.requireNonNullElse(text("parallel"), "unsafe").toLowerCase(Locale.ROOT);
        return new RoutineDescriptor(
                0,
                namespace,
                create.name().last(),
                RoutineDescriptor.Kind.AGGREGATE,
                parameters,
                finisher == null ? stateOid : finisher.resultType().oid(),
                false,
                new RoutineDescriptor.Aggregation(
                        transition.oid(),
                        stateOid,
                        finisher == null ? 0 : finisher.oid(),
                        combine,
                        initial,
                        hasExtra,
                        sortOperator(parameters)),
                new RoutineDescriptor.Attributes(
                        Volatility.IMMUTABLE,
                        false,
                        false,
                        false,
                        RoutineClauses.parallel(parallel),
                        1,
                        0,
                        List.of()));
    }

    /// The oid of SORTOP, or 0.
    private long sortOperator(List<RoutineDescriptor.Parameter> parameters) {
        DefinitionOption option = options.get("sortop");
        if (option == null) {
            return 0;
        }
        if (parameters.size() != 1) {
            throw RoutineBuilder.invalid(
                    "sort operator can only be specified for single-argument aggregates");
        }
        OperatorName name = DefinitionOptions.operator(option);
        List<Long> types = Collections.nCopies(2, parameters.getFirst().typeOid());
        long oid = session.definitions().routines().operator(name, types);
        if (oid == 0) {
            throw session.definitions().routines().missingOperator(name, types);
        }
        session.notice("00000", "SORTOP is stored, but has no effect on plans");
        return oid;
    }

    /// A function that returns a new state.
    private Step stateStep(String option, String role, List<SqlType> arguments) {
        Step step = step(option, arguments);
        if (!step.resultType().sameTypeAs(arguments.getFirst())) {
            throw new QuorateException(
                    ErrorCode.DATATYPE_MISMATCH,
                    "return type of %s function %s is not %s"
                            .formatted(
                                    role,
                                    String.join(".", required(option).name().parts()),
                                    arguments.getFirst().format()));
        }
        return step;
    }

    private Step step(String option, List<SqlType> arguments) {
        Step step = session.definitions().routines().step(required(option).name(), arguments);
        ExtensionFunction member = ExtensionFunction.find(step.oid(), schema);
        if (member != null) {
            session.principal().require(RightsDescriptor.Right.EXECUTE, Securable.of(member));
        }
        RoutineDescriptor routine = schema.routine(step.oid());
        if (routine != null) {
            session.principal().requireOnSchema(RightsDescriptor.Right.USAGE, routine.schema());
            session.principal().require(RightsDescriptor.Right.EXECUTE, Securable.of(routine));
            if (Schema.isTemporary(routine.schema()) && !Schema.isTemporary(namespace)) {
                throw DdlErrors.unsupported("an aggregate over a temporary function", 0);
            }
        }
        return step;
    }

    /// The name of a type or function, which may also be written as a string.
    private TypeName required(String name) {
        DefinitionOption option = options.get(name);
        if (option == null || (option.type() == null && option.text() == null)) {
            throw RoutineBuilder.invalid("aggregate " + name + " must be specified");
        }
        return option.type() != null
                ? option.type()
                : Parser.parseType(String.valueOf(option.text()));
    }

    private @Nullable String text(String name) {
        DefinitionOption option = options.get(name);
        return option == null
                ? null
                : option.type() != null ? option.type().name().last() : option.text();
    }
}
