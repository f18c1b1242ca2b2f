package io.quorate.sql.immutable;

import static java.util.Objects.requireNonNull;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Prepared;
import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.exec.coprocessor.PureContext;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.Implementation;
import io.quorate.sql.function.Routine;
import io.quorate.sql.function.SettingDependence;
import io.quorate.sql.function.SqlFunction;
import io.quorate.sql.function.SqlOperator;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.function.resolve.Calls;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.inverted.OperatorClass;
import io.quorate.sql.inverted.opclass.OperatorClasses;
import io.quorate.sql.script.Statements;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.Coercion;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.Types;
import io.quorate.sql.type.cast.Casts;
import io.quorate.sql.type.collation.CollationKeys;
import io.quorate.sql.type.collation.IcuLocale;
import io.quorate.sql.type.encoding.KeyEncoding;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.sql.type.value.PartitionHash;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the immutable built-ins in the product's registries, and calls them with the fixed inputs.
/// A call goes straight to the implementation, which is fast, unless it needs a session.
final class BuiltInCalls {
    private static final SessionFormat FORMAT = SessionFormat.DEFAULT;
    private static final CallContext CONTEXT = PureContext.at(FORMAT);
    private static final int ROWS_MAX = 20;
    private static final Pattern PARAMETER = Pattern.compile("\\$(\\d)::\"?(\\w+)");

    /// The functions that use transcendental methods of `Math`, whose last bit depends on the
    /// processor and the JVM. Only their first ten digits are recorded.
    private static final Pattern INEXACT =
            Pattern.compile("a?(sin|cos|tan|cot)2?[dh]?|d?(exp|cbrt|pow|log1?0?)|ln|power");

    private static final String DEFINITIONS =
            """
            CREATE TYPE mood AS ENUM ('sad', 'ok', 'très bien');
            CREATE TYPE pair AS (a int, b text);
            CREATE TABLE sale (id int) PARTITION BY LIST (id);
            CREATE DOMAIN positive AS numeric(6, 2) CHECK (VALUE > 0);
            CREATE COLLATION anycase (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
            CREATE COLLATION turkish (provider = icu, locale = 'tr');
            CREATE COLLATION american (locale = 'en_US.UTF-8');
            """;

    /// The types with which a polymorphic function is called.
    private static final List<Family> FAMILIES =
            List.of(
                    new Family("int4", "int4"),
                    new Family("numeric", "num"),
                    new Family("date", "date"),
                    new Family("float4", null),
                    new Family("text", null));

    /// @param rangePrefix what the names of the element's range and multirange begin with
    private record Family(String element, @Nullable String rangePrefix) {
        /// Returns the name of the type that stands for a declared one; empty if there is none.
        String actual(SqlType declared) {
            return switch (declared.name().replace("compatible", "")) {
                case "any", "anyelement", "anynonarray" -> element;
                case "anyarray" -> "_" + element;
                case "anyrange" -> rangePrefix == null ? "" : rangePrefix + "range";
                case "anymultirange" -> rangePrefix == null ? "" : rangePrefix + "multirange";
                case "anyenum" -> "mood";
                case "record" -> "pair";
                default -> declared.name();
            };
        }
    }

    private final FixedInputs inputs;
    private final Session session;
    private final SortedMap<String, CallResults> results = new TreeMap<>();

    private BuiltInCalls(FixedInputs inputs, Session session) {
        this.inputs = inputs;
        this.session = session;
    }

    /// Returns the results of every signature.
    ///
    /// @param expressions SQL for what no registry lists, with parameters such as `$1::text`
    /// @param session of an empty database
    static SortedMap<String, CallResults> all(
            FixedInputs inputs, List<String> expressions, Session session) {
        Statements.run(session, DEFINITIONS);
        for (AvailableExtension each : AvailableExtension.values()) {
            Statements.run(session, "CREATE EXTENSION IF NOT EXISTS \"" + each.sqlName() + "\"");
        }
        BuiltInCalls calls = new BuiltInCalls(inputs, session);
        calls.addFunctionsAndOperators();
        Casts.all().forEach(calls::addCast);
        Stream.concat(Types.all().stream(), ExtensionTypes.ALL.stream()).forEach(calls::addType);
        OperatorClasses.all().forEach(calls::addTerms);
        calls.addCollationKeys();
        expressions.forEach(calls::addExpression);
        return calls.results;
    }

    /// Returns the results of the expressions alone.
    static SortedMap<String, CallResults> ofExpressions(
            FixedInputs inputs, List<String> expressions, Session session) {
        BuiltInCalls calls = new BuiltInCalls(inputs, session);
        expressions.forEach(calls::addExpression);
        return calls.results;
    }

    private void addFunctionsAndOperators() {
        Map<Integer, CallResults> byOid = new HashMap<>();
        for (Routine routine : Functions.builtin().all()) {
            if (routine instanceof SqlFunction function && isImmutable(function)) {
                CallResults called = callDirectly(function);
                called = called == null ? callInSession(function) : called;
                byOid.put(function.oid(), called);
                put("function " + function.name() + names(function.argumentTypes()), called);
            }
        }
        for (SqlOperator operator : Functions.builtin().operators().all()) {
            if (isImmutable(operator.function())) {
                SqlType left = operator.left();
                put(
                        "operator %s%s %s"
                                .formatted(
                                        left == null ? "" : left.name() + " ",
                                        operator.symbol(),
                                        operator.right().name()),
                        requireNonNull(byOid.get(operator.function().oid())));
            }
        }
    }

    /// Also true for a function such as `text || anynonarray`, which is immutable for some types.
    private static boolean isImmutable(SqlFunction function) {
        return SettingDependence.volatility(function, List.of(SqlType.INT4))
                == Volatility.IMMUTABLE;
    }

    /// Returns null if the function needs a session.
    private @Nullable CallResults callDirectly(SqlFunction function) {
        CallResults called = new CallResults();
        for (Family family : familiesOf(function)) {
            List<String> names = function.argumentTypes().stream().map(family::actual).toList();
            if (names.stream().anyMatch(BuiltInCalls::needsCatalog)) {
                return null;
            }
            List<SqlType> types = names.stream().map(BuiltInCalls::type).toList();
            SqlType result =
                    function.resultType().kind() == TypeKind.PSEUDO
                            ? type(family.actual(function.resultType()))
                            : function.resultType();
            Implementation implementation = Calls.implementation(function, types, result, false);
            List<List<String>> texts = inputs.of(function.name(), names);
            List<List<Object>> values = new ArrayList<>();
            for (int i = 0; i < types.size(); i++) {
                values.add(decoded(types.get(i), texts.get(i)));
            }
            boolean isInexact = INEXACT.matcher(function.name()).matches();
            for (@Nullable Object[] arguments : FixedInputs.calls(values)) {
                called.add(() -> {
                    Object value = implementation.call(CONTEXT, arguments);
                    return isInexact && value instanceof Double number && Double.isFinite(number)
                            ? new BigDecimal(number).round(new MathContext(10)).toString()
                            : text(result, value);
                });
            }
        }
        return called.needsSession() ? null : called;
    }

    private CallResults callInSession(SqlFunction function) {
        CallResults called = new CallResults();
        for (Family family : familiesOf(function)) {
            List<String> names = function.argumentTypes().stream().map(family::actual).toList();
            List<String> parameters = new ArrayList<>();
            names.forEach(
                    name -> parameters.add("$%d::\"%s\"".formatted(parameters.size() + 1, name)));
            String call = "\"%s\"(%s)".formatted(function.name(), String.join(", ", parameters));
            select(call, inputs.of(function.name(), names), called);
        }
        return called;
    }

    /// Returns the families that have all the function's types, one for each list of types.
    private static List<Family> familiesOf(SqlFunction function) {
        Set<List<String>> seen = new HashSet<>();
        List<Family> families = new ArrayList<>();
        for (Family family : FAMILIES) {
            List<String> names = function.argumentTypes().stream().map(family::actual).toList();
            if (!names.contains("") && seen.add(names)) {
                families.add(family);
            }
        }
        return families;
    }

    private static boolean needsCatalog(String type) {
        return type.startsWith("reg") || Types.byNameWithExtensions(type) == null;
    }

    /// Includes the casts that depend on settings, since users wrap them in IMMUTABLE functions.
    private void addCast(Casts.CastRow row) {
        SqlType source = row.source();
        SqlType target = row.target();
        String signature = "cast " + source.name() + " to " + target.name();
        CallResults called = new CallResults();
        if (needsCatalog(source.name()) || needsCatalog(target.name())) {
            // The names of other objects are no part of the cast.
            String number = target.name().startsWith("reg") ? "::oid" : "";
            select(
                    "$1::\"%s\"::\"%s\"%s".formatted(source.name(), target.name(), number),
                    inputs.of("cast_to_" + target.name(), List.of(source.name())),
                    called);
        } else {
            Coercion cast = requireNonNull(Casts.find(source, target, CastContext.EXPLICIT));
            for (Object value : decoded(source, inputs.of(source.name()))) {
                called.add(() -> text(target, cast.apply(value, FORMAT)));
            }
        }
        put(signature, called);
    }

    /// Adds the type's text input and output, its keys, and its hashes for partitions.
    private void addType(SqlType type) {
        boolean hasOwnValues =
                switch (type.kind()) {
                    case PSEUDO, RECORD, UNKNOWN, VOID -> false;
                    case ARRAY -> inputs.has(type.name());
                    default -> !needsCatalog(type.name());
                };
        if (!hasOwnValues) {
            return;
        }
        CallResults texts = new CallResults();
        for (String key : List.of(type.name(), "spellings")) {
            for (String input : inputs.of(key)) {
                texts.add(() -> text(type, TypeText.decode(type, input, FORMAT)));
            }
        }
        put("text " + type.name(), texts);
        CallResults keys = ofEachValue(type, value -> key(type, value));
        if (keys.hasValue()) {
            put("key " + type.name(), keys);
        }
        if (PartitionHash.supports(type)) {
            put(
                    "partition hash " + type.name(),
                    ofEachValue(
                            type,
                            value ->
                                    Long.toString(
                                            PartitionHash.of(
                                                    List.of(type), new Object[] {value}))));
        }
    }

    private static String key(SqlType type, Object value) {
        ByteWriter out = new ByteWriter();
        KeyEncoding.encode(type, value, out);
        return hex(out.toSlice());
    }

    /// Leaves out vector indexes, which have no terms, and enums, whose terms are their keys.
    private void addTerms(OperatorClass operatorClass) {
        String name = FAMILIES.getFirst().actual(operatorClass.inputType());
        if (operatorClass.terms() == null || needsCatalog(name)) {
            return;
        }
        SqlType type = type(name);
        put(
                "terms " + operatorClass.method() + " " + operatorClass.name(),
                ofEachValue(
                        type,
                        value -> {
                            Set<String> terms = new TreeSet<>();
                            operatorClass
                                    .extractor()
                                    .extract(type, value, term -> terms.add(hex(term)));
                            return terms.toString();
                        }));
    }

    private void addCollationKeys() {
        CallResults version = new CallResults();
        version.add(() -> IcuLocale.VERSION);
        put("ICU version", version);
        for (IcuLocale.Kind kind : IcuLocale.Kind.values()) {
            IcuLocale locale = new IcuLocale("en-US", kind);
            put(
                    "collation key " + kind,
                    ofEachValue(
                            SqlType.TEXT,
                            value -> hex(CollationKeys.key(SqlType.TEXT, (String) value, locale))));
        }
    }

    private void addExpression(String expression) {
        SortedMap<String, List<String>> parameters = new TreeMap<>();
        PARAMETER
                .matcher(expression)
                .results()
                .forEach(each -> parameters.putIfAbsent(each.group(1), inputs.of(each.group(2))));
        CallResults called = new CallResults();
        select(expression, List.copyOf(parameters.values()), called);
        put("expression " + expression, called);
    }

    private void select(String expression, List<List<String>> parameters, CallResults called) {
        Prepared query;
        try {
            query = session.prepare("SELECT " + expression, new int[0]);
        } catch (QuorateException error) {
            throw new AssertionError("cannot prepare " + expression, error);
        }
        for (@Nullable Object[] arguments : FixedInputs.calls(parameters)) {
            called.add(() -> execute(query, arguments));
        }
    }

    private @Nullable String execute(Prepared query, @Nullable Object[] arguments) {
        List<@Nullable ByteSlice> values = new ArrayList<>();
        for (Object argument : arguments) {
            values.add(argument == null ? null : ByteSlice.utf8((String) argument));
        }
        List<String> rows = new ArrayList<>();
        try (Portal portal = session.bind(query, values, new boolean[values.size()])) {
            portal.execute(
                    0,
                    row -> {
                        Object value = row[0];
                        if (value != null) {
                            ByteWriter out = new ByteWriter();
                            portal.columns().getFirst().writeText(value, out);
                            rows.add(out.toUtf8());
                        }
                    });
        } catch (QuorateException error) {
            session.fail();
            throw error;
        } finally {
            session.sync();
            session.takeNotices();
        }
        return rows.isEmpty() ? null : String.join("\n", rows);
    }

    private CallResults ofEachValue(SqlType type, Function<Object, String> call) {
        CallResults called = new CallResults();
        decoded(type, inputs.of(type.name())).forEach(value -> called.add(() -> call.apply(value)));
        return called;
    }

    private void put(String signature, CallResults called) {
        if (results.put(signature, called) != null) {
            throw new AssertionError("two built-ins have the signature " + signature);
        }
    }

    private static List<Object> decoded(SqlType type, List<String> texts) {
        return texts.stream().map(text -> TypeText.decode(type, text, FORMAT)).toList();
    }

    /// Returns the text of a value, or of the first rows of a set. Returns null for an empty set.
    private static @Nullable String text(SqlType type, @Nullable Object value) {
        if (value instanceof Iterator<?> set) {
            List<String> rows = new ArrayList<>();
            while (rows.size() < ROWS_MAX && set.hasNext()) {
                rows.add(String.valueOf(text(type, set.next())));
            }
            return rows.isEmpty() ? null : String.join("\n", rows);
        }
        return value == null ? null : TypeText.encode(type, value, FORMAT);
    }

    private static SqlType type(String name) {
        return requireNonNull(Types.byNameWithExtensions(name), name);
    }

    private static String names(List<SqlType> types) {
        return types.stream().map(SqlType::name).collect(Collectors.joining(", ", "(", ")"));
    }

    private static String hex(ByteSlice bytes) {
        return HexFormat.of().formatHex(bytes.asReadOnlyArray());
    }
}
