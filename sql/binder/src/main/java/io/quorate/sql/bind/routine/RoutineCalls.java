package io.quorate.sql.bind.routine;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.algebra.PolymorphicDomains;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.resolve.CollationBinder;
import io.quorate.sql.bind.resolve.Derivations;
import io.quorate.sql.bind.resolve.ParentRows;
import io.quorate.sql.bind.resolve.UserFunctions;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Closure;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor.Kind;
import io.quorate.sql.catalog.RoutineDescriptor.Parameter;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.builtin.LaterBuiltIns;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.function.Parameters;
import io.quorate.sql.function.ResolvedRoutine;
import io.quorate.sql.function.Routine;
import io.quorate.sql.function.Signature;
import io.quorate.sql.function.WrittenArguments;
import io.quorate.sql.function.resolve.Overloads;
import io.quorate.sql.function.resolve.Overloads.Overload;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.Derivation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Resolves one call to a user's routine, and arranges its arguments.
public final class RoutineCalls {
    private final Binding binding;
    private final Subexpressions expressions;
    private final Expression.FunctionCall call;
    private final Place place;
    private final Schema schema;
    private final Coercer coercer;

    /// @param arguments one for each input parameter, of its type
    public record Found(
            RoutineDescriptor descriptor, ResolvedRoutine routine, List<Expr> arguments) {}

    public RoutineCalls(
            Binding binding,
            Subexpressions expressions,
            Expression.FunctionCall call,
            Place place) {
        this.binding = binding;
        this.expressions = expressions;
        this.call = call;
        this.place = place;
        schema = binding.context().schema();
        coercer = new Coercer(binding, place);
    }

    /// The routines that the call may mean.
    ///
    /// @param oid of the one that a stored definition calls; 0 to go by the name
    public static List<RoutineDescriptor> candidates(
            Expression.FunctionCall call, long oid, Binding binding, Place place) {
        Schema schema = binding.context().schema();
        if (oid != 0) {
            return List.of(UserFunctions.require(oid, binding));
        }
        List<String> qualifier = call.name().qualifier();
        if (!binding.findsRoutinesAt(place)) {
            return List.of();
        }
        schema.refuseOtherDatabase(call.name().parts());
        return schema.findRoutines(
                qualifier.isEmpty() ? null : qualifier.getLast(),
                call.name().last(),
                binding.context().searchPath());
    }

    /// Null if the call is left to the built-in routines.
    ///
    /// @param mayBeBuiltIn whether those are candidates too
    /// @param isNamed whether the candidates were found by the name
    public @Nullable Found resolve(
            List<RoutineDescriptor> candidates,
            boolean mayBeBuiltIn,
            boolean isNamed,
            WrittenArguments written,
            List<Expr> arguments) {
        Overloads.Match match =
                Errors.at(
                        call.position(),
                        () -> choose(candidates, mayBeBuiltIn, written, arguments));
        if (match == null) {
            return null;
        }
        RoutineDescriptor routine = routineOf(match);
        requireKind(routine, written);
        List<Long> domains = DomainArguments.of(match, written(routine), written, schema).domains();
        binding.record(found -> found.routine(call, routine, domains));
        binding.runsCodeOf(routine);
        if (place.checksCallsWhenBound()) {
            binding.calls(routine, isNamed);
        }
        return Errors.at(
                call.position(),
                () ->
                        binding.completingCall(
                                () -> found(routine, match, domains, written, arguments)));
    }

    private Overloads.@Nullable Match choose(
            List<RoutineDescriptor> candidates,
            boolean mayBeBuiltIn,
            WrittenArguments written,
            List<Expr> arguments) {
        List<String> path = binding.context().searchPath();
        List<Overload> overloads = withoutOtherDomains(candidates, written, path);
        List<Integer> yielding =
                binding.functions().named(call.name().last()).stream()
                        .map(Routine::oid)
                        .filter(oid ->
                                candidates.stream()
                                        .anyMatch(own ->
                                                LaterBuiltIns.predatesFunction(own, oid, schema)))
                        .toList();
        return LaterBuiltIns.resolve(
                yielding,
                later -> chooseWhile(later, overloads, mayBeBuiltIn, written, arguments),
                (match, oid) -> LaterBuiltIns.predatesFunction(routineOf(match), oid, schema));
    }

    private RoutineDescriptor routineOf(Overloads.Match match) {
        return Check.present(schema.routine(match.overload().oid()), "it is a candidate");
    }

    /// @param yielding the oids of the later built-ins that count only if no user's routine fits
    private Overloads.@Nullable Match chooseWhile(
            List<Integer> yielding,
            List<Overload> overloads,
            boolean mayBeBuiltIn,
            WrittenArguments written,
            List<Expr> arguments) {
        List<SqlType> types = new ArrayList<>();
        for (int i = 0; i < written.types().size(); i++) {
            types.add(typeTaken(written, i, overloads));
        }
        if (overloads.stream()
                        .noneMatch(each ->
                                each.types().stream()
                                        .anyMatch(type ->
                                                type.isPolymorphic()
                                                        || type.sameTypeAs(SqlType.RECORD)))
                && !(mayBeBuiltIn && builtInsTakeRowsFirst(overloads, yielding))) {
            // ROW(…) can become any composite type.
            for (int i = 0; i < types.size(); i++) {
                if (arguments.get(i) instanceof Expr.Row
                        && types.get(i).sameTypeAs(SqlType.RECORD)) {
                    types.set(i, SqlType.UNKNOWN);
                }
            }
        }
        WrittenArguments given = new WrittenArguments(types, written.names(), written.variadic());
        Overloads.Match match = chooseAmong(overloads, mayBeBuiltIn, given, yielding);
        if (match == null || !mayBeBuiltIn) {
            return match;
        }
        List<Integer> competing =
                OverloadedBuiltIns.competingWith(
                        match, call.name().last(), types, overloads, binding);
        return competing.isEmpty()
                ? match
                : chooseAmong(
                        overloads,
                        true,
                        given,
                        yielding.stream().filter(oid -> !competing.contains(oid)).toList());
    }

    private Overloads.@Nullable Match chooseAmong(
            List<Overload> overloads,
            boolean mayBeBuiltIn,
            WrittenArguments written,
            List<Integer> yielding) {
        return Overloads.choose(
                call.name().parts(),
                written,
                overloads,
                mayBeBuiltIn ? binding.functions() : null,
                builtInRank(binding.context().searchPath()),
                oid -> yieldsToUsers(oid, yielding),
                coercer.rules());
    }

    /// Whether a built-in routine counts only if no user's routine fits. A name such as `public.sum` finds all built-in
    /// overloads, although only those of the extension are in that schema.
    private boolean yieldsToUsers(int builtIn, List<Integer> yielding) {
        return yielding.contains(builtIn)
                || (call.name().qualifier().isEmpty()
                        && AvailableExtension.isOffPath(
                                builtIn, schema, binding.context().searchPath()))
                || (AvailableExtension.overloading(call.name().parts()) != null
                        && Check.present(binding.functions().byOid(builtIn), "it is a candidate")
                                .argumentTypes()
                                .stream()
                                .noneMatch(type -> ExtensionTypes.has(type.oid())));
    }

    /// Whether `ROW(…)` must stay a `record` for a built-in routine. A later one yields to overloads over composite types.
    private boolean builtInsTakeRowsFirst(List<Overload> overloads, List<Integer> yielding) {
        boolean takesComposite =
                overloads.stream()
                        .flatMap(each -> each.types().stream())
                        .anyMatch(SqlType::hasKnownFields);
        return binding.functions().named(call.name().last()).stream()
                .anyMatch(each -> !takesComposite || !yieldsToUsers(each.oid(), yielding));
    }

    /// The functions of an extension have the place of its schema, or the last if that is not on the path.
    private int builtInRank(List<String> path) {
        DatabaseDescriptor.Extension extension =
                AvailableExtension.providing(call.name().parts(), schema);
        if (extension == null) {
            return path.indexOf(Schema.PG_CATALOG);
        }
        String namespace = AvailableExtension.schemaOf(extension, schema);
        int rank = path.indexOf(namespace);
        return rank >= 0 || namespace.equals(Schema.PG_CATALOG) ? rank : path.size();
    }

    /// The type of an argument. A child table's row counts as that of the nearest table above it that an overload takes,
    /// unless one takes its own.
    private SqlType typeTaken(WrittenArguments written, int argument, List<Overload> overloads) {
        SqlType own = written.types().get(argument);
        List<SqlType> above = ParentRows.typesAbove(own, schema);
        if (above.isEmpty()) {
            return own;
        }
        List<SqlType> taken = new ArrayList<>();
        for (Overload overload : overloads) {
            int[] places = overload.parameters().places(written, overload.types().size());
            if (places != null) {
                taken.add(overload.types().get(places[argument]));
            }
        }
        return Stream.concat(Stream.of(own), above.stream())
                .filter(type -> taken.stream().anyMatch(type::sameTypeAs))
                .findFirst()
                .orElse(own);
    }

    /// Values have the base types of their domains. Of overloads that differ only in domains, those stay that agree best
    /// with what the arguments were declared as.
    private List<Overload> withoutOtherDomains(
            List<RoutineDescriptor> candidates, WrittenArguments written, List<String> path) {
        List<DomainArguments> callable = new ArrayList<>();
        for (RoutineDescriptor routine : candidates) {
            Overloads.Match match = Overloads.match(overload(routine, path), written);
            if (match != null) {
                callable.add(DomainArguments.of(match, written(routine), written, schema));
            }
        }
        List<Long> given =
                call.arguments().stream()
                        .map(each -> binding.declaredType(each.value()).domain())
                        .toList();
        return callable.stream()
                .filter(each ->
                        callable.stream().noneMatch(other -> other.hides(each, written, given)))
                .map(each -> each.match().overload())
                .toList();
    }

    /// The parameters for which a call has arguments: in CALL, the outputs too.
    private List<Parameter> written(RoutineDescriptor routine) {
        return place == Place.CALL ? routine.parameters() : routine.inputs();
    }

    private List<SqlType> typesOf(RoutineDescriptor routine) {
        return written(routine).stream()
                .map(each -> RoutineTypes.of(each.typeOid(), schema).withTypmod(-1))
                .toList();
    }

    private Overload overload(RoutineDescriptor routine, List<String> path) {
        List<Parameter> parameters = written(routine);
        List<String> defaults =
                parameters.stream().map(Parameter::defaultSql).filter(Objects::nonNull).toList();
        return new Overload(
                routine.oid(),
                typesOf(routine),
                routine.isVariadic(),
                new Parameters(parameters.stream().map(Parameter::name).toList(), defaults, null),
                path.indexOf(routine.schema()));
    }

    private void requireKind(RoutineDescriptor routine, WrittenArguments written) {
        String shown = String.join(".", call.name().parts()) + "(" + written.describe() + ")";
        if (routine.kind() == Kind.PROCEDURE && place != Place.CALL) {
            throw Errors.error(
                            ErrorCode.WRONG_OBJECT_TYPE, shown + " is a procedure", call.position())
                    .withHint("To call a procedure, use CALL.");
        }
        if (routine.kind() != Kind.PROCEDURE && place == Place.CALL) {
            throw notProcedure(call, written);
        }
        if (routine.returnsTrigger()) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "trigger functions can only be called as triggers");
        }
    }

    public static QuorateException notProcedure(
            Expression.FunctionCall call, WrittenArguments written) {
        return Errors.error(
                        ErrorCode.WRONG_OBJECT_TYPE,
                        String.join(".", call.name().parts())
                                + "("
                                + written.describe()
                                + ") is not a procedure",
                        call.position())
                .withHint("To call a function, use SELECT.");
    }

    private Found found(
            RoutineDescriptor routine,
            Overloads.Match match,
            List<Long> domains,
            WrittenArguments written,
            List<Expr> given) {
        List<Parameter> parameters = written(routine);
        List<SqlType> declared = match.isExpanded() ? match.types() : match.overload().types();
        List<Expr> arranged =
                match.isExpanded() ? given : withDefaults(parameters, match, written, given);
        UnaryOperator<SqlType> actual =
                Overloads.actualTypes(
                        declared, arranged.stream().map(Expr::type).toList(), coercer.rules());
        PolymorphicDomains polymorphic = polymorphicDomains(match, written);
        List<Expr> values = new ArrayList<>();
        for (int i = 0; i < arranged.size(); i++) {
            SqlType own = arranged.get(i).type();
            // A parameter of type record gets the collations of a row's fields with the row's type.
            boolean keepsType =
                    declared.get(i).sameTypeAs(SqlType.RECORD)
                            && own.hasKnownFields()
                            && DeclaredType.PLAIN.hasLocale(own, schema);
            Expr value =
                    coercer.to(
                            arranged.get(i),
                            keepsType ? own : actual.apply(declared.get(i)),
                            CastContext.ASSIGNMENT,
                            call.position());
            long taken = Coercer.isUnknown(arranged.get(i)) ? polymorphic.of(declared.get(i)) : 0;
            values.add(taken == 0 ? value : expressions.checked(value, taken));
        }
        List<SqlType> types = new ArrayList<>();
        List<Expr> arguments = new ArrayList<>();
        for (int i = 0; i < parameters.size(); i++) {
            Parameter parameter = parameters.get(i);
            if (!parameter.mode().isInput()) {
                continue;
            }
            SqlType type = actual.apply(match.overload().types().get(i));
            Expr value =
                    match.isExpanded() && parameter.mode() == RoutineDescriptor.Mode.VARIADIC
                            ? new Expr.ArrayOf(List.copyOf(values.subList(i, values.size())), type)
                            : values.get(i);
            long domain = DeclaredDomains.oidOf(parameter.typeOid(), schema);
            if (domain != 0) {
                value =
                        expressions.checked(
                                coercer.to(
                                        value,
                                        RoutineTypes.of(domain, schema),
                                        CastContext.ASSIGNMENT,
                                        call.position()),
                                domain);
            } else if (value instanceof Expr.Constant
                    || (value instanceof Expr.Row && !isRowOfView(arranged.get(i), given))
                    || (value instanceof Expr.Parameter open && binding.literals().has(open))) {
                // A row that is made for this call, or read from a literal.
                value = expressions.checked(value, 0);
            }
            types.add(type.sameTypeAs(SqlType.RECORD) ? value.type() : type);
            arguments.add(value);
        }
        Signature signature =
                new Signature(
                                List.copyOf(types),
                                RoutineTypes.result(routine, schema, actual).withTypmod(-1),
                                collationOf(domains),
                                routine.inputTypes().stream().map(polymorphic::ofDeclared).toList())
                        .hidingLocales(passesHiddenLocales(given));
        long domain = polymorphic.ofDeclared(routine.typeOid());
        if (domain != 0) {
            boolean derives = types.stream().anyMatch(Collation::appliesTo);
            binding.declare(
                    call,
                    derives
                            ? DeclaredType.of(domain, signature.collation())
                            : DeclaredType.ofDomain(domain, schema));
        } else if (routine.outputs().size() > 1) {
            CollationBinder.declareFields(call, outputs(routine, signature, given), binding);
        } else if (DeclaredType.isAnonymous(signature.resultType())) {
            binding.declare(call, anonymousResult(routine, given));
        }
        return new Found(
                routine,
                routine.body() instanceof RoutineDescriptor.Aggregation steps
                        ? UserAggregate.resolved(routine, steps, signature, actual, binding)
                        : UserFunctions.resolve(routine.oid(), signature, binding),
                arguments);
    }

    /// Whether a written argument already has a view's row type. It is not checked again, since an
    /// outer join can give it NULL for a domain that refuses NULL.
    private boolean isRowOfView(Expr argument, List<Expr> given) {
        return schema.relation(argument.type().oid()) instanceof ViewDescriptor
                && given.contains(argument);
    }

    private PolymorphicDomains polymorphicDomains(Overloads.Match match, WrittenArguments written) {
        PolymorphicDomains found = new PolymorphicDomains(schema);
        for (int i = 0; i < call.arguments().size(); i++) {
            if (!written.types().get(i).sameTypeAs(SqlType.UNKNOWN)) {
                found.add(
                        match.types().get(i),
                        binding.declaredType(call.arguments().get(i).value()).domain());
            }
        }
        return found;
    }

    private boolean passesHiddenLocales(List<Expr> given) {
        for (int i = 0; i < call.arguments().size(); i++) {
            SqlType type = given.get(i).type();
            if (DeclaredType.isAnonymous(type)
                    && binding.declaredType(call.arguments().get(i).value())
                            .hasLocale(type, schema)) {
                return true;
            }
        }
        return false;
    }

    /// Only the body knows the fields, and only when it runs.
    private DeclaredType anonymousResult(RoutineDescriptor routine, List<Expr> given) {
        boolean takesLocale =
                given.stream().anyMatch(each -> DeclaredType.PLAIN.hasLocale(each.type(), schema))
                        || call.arguments().stream()
                                .map(each -> binding.declaredType(each.value()))
                                .anyMatch(each -> each.hasLocale(SqlType.RECORD, schema));
        return takesLocale ? DeclaredType.OPAQUE : RoutineLocales.ofResult(routine, schema);
    }

    /// A polymorphic output has the collation of the call, and any other that of its type.
    private List<OutputColumn> outputs(
            RoutineDescriptor routine, Signature signature, List<Expr> given) {
        List<Parameter> parameters = routine.outputs();
        PolymorphicDomains domains = PolymorphicDomains.of(routine, signature, schema);
        List<OutputColumn> outputs = new ArrayList<>();
        for (SqlType.Field field : signature.resultType().fields()) {
            long declared = parameters.get(outputs.size()).typeOid();
            Collation collation =
                    RoutineTypes.of(declared, schema).isPolymorphic()
                                    && Collation.appliesTo(field.type())
                            ? signature.collation()
                            : DeclaredDomains.collationOf(declared, schema);
            outputs.add(
                    OutputColumn.computed(field.name(), field.type())
                            .withDeclared(
                                    DeclaredType.isAnonymous(field.type())
                                            ? anonymousResult(routine, given)
                                            : DeclaredType.of(
                                                    domains.ofDeclared(declared), collation)));
        }
        return outputs;
    }

    /// What the arguments derive; null for the default, and if they conflict.
    private @Nullable Collation collationOf(List<Long> domains) {
        Derivation all = Derivation.DEFAULT;
        for (int i = 0; i < call.arguments().size(); i++) {
            long declared = domains.get(i);
            all =
                    Collations.combine(
                            all,
                            Derivations.ofDomainValue(
                                    Derivation.implicit(
                                            DeclaredDomains.collationOf(declared, schema)),
                                    binding.declaredType(call.arguments().get(i).value())
                                            .collation()),
                            schema);
        }
        return all.result();
    }

    /// In the order of the parameters.
    private List<Expr> withDefaults(
            List<Parameter> parameters,
            Overloads.Match match,
            WrittenArguments written,
            List<Expr> given) {
        List<@Nullable Expr> placed =
                match.overload().parameters().arranged(written, given, parameters.size());
        List<Expr> all = new ArrayList<>();
        for (int i = 0; i < placed.size(); i++) {
            Expr argument = placed.get(i);
            if (argument == null) {
                String stored =
                        Check.present(parameters.get(i).defaultSql(), "only defaults are left out");
                argument =
                        expressions.bind(
                                binding,
                                Scope.empty(new Closure(), List.of()),
                                Place.DEFAULT,
                                Parser.parseExpression(stored));
            }
            all.add(argument);
        }
        return all;
    }

    /// The call of a routine that returns `record`, told which fields a column definition list expects.
    public static Expr returning(Expr.Call call, List<SqlType.Field> fields, Schema schema) {
        RoutineDescriptor routine =
                Check.present(schema.routine(call.callee().oid()), "it was just resolved");
        return new Expr.Call(
                Callee.of(
                        UserFunctions.of(
                                routine,
                                new Signature(
                                                call.callee().argumentTypes(),
                                                RoutineTypes.record(fields),
                                                call.callee().collation(),
                                                call.callee().domains())
                                        .hidingLocales(call.callee().hidesLocales()))),
                call.children());
    }
}
