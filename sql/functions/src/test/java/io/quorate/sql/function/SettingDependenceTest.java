package io.quorate.sql.function;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.resolve.Calls;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.textsearch.BuiltIns;
import io.quorate.sql.textsearch.Configuration;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.Coercion;
import io.quorate.sql.type.ObjectNames;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.Types;
import io.quorate.sql.type.cast.Casts;
import io.quorate.sql.type.datetime.Zones;
import io.quorate.sql.type.encoding.TypeText;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/// What may be folded, cached or pushed down does not depend on the session. Covers every function, and so
/// every operator, and every cast.
class SettingDependenceTest {
    private static final SessionFormat OTHER =
            new SessionFormat(
                    Zones.ofName("Asia/Kathmandu"),
                    SessionFormat.DateStyle.GERMAN,
                    SessionFormat.DateOrder.DMY,
                    SessionFormat.IntervalStyle.ISO_8601,
                    -9,
                    false,
                    1L << 49,
                    ObjectNames.NONE);

    /// Each type takes those that it can read.
    private static final List<String> TEXTS =
            List.of(
                    "1",
                    "2",
                    "1.23456789012",
                    "day",
                    "UTC",
                    "3/4/2021 23:30",
                    "1 day 02:00",
                    "4:9:5,7",
                    "(0,1)",
                    "{1,2}",
                    "{2021-03-04}",
                    "{}",
                    "[1,3)",
                    "[1,3]",
                    "[2021-03-04,)",
                    "{[2021-03-04,)}",
                    "{\"a\": 1}",
                    "$.a",
                    "a=>1",
                    "=r/a",
                    "1/2",
                    "10.0.0.0/8",
                    "02:00:00:00:00:01",
                    "0123456789abcdef0123456789abcdef");

    private final Map<SqlType, List<Object>> samples = new HashMap<>();

    @Test
    void pureFunctionsNeverConsultTheSession() {
        Set<String> impure = new TreeSet<>();
        Set<String> uncalled = new TreeSet<>();
        Random random = new Random(1);
        for (Routine routine : Functions.builtin().all()) {
            if (!(routine instanceof SqlFunction function)
                    || !SettingDependence.isPure(function.oid(), function.volatility())) {
                continue;
            }
            String name = function.oid() + " " + function.name();
            CallContext watched =
                    (CallContext)
                            Proxy.newProxyInstance(
                                    getClass().getClassLoader(),
                                    new Class<?>[] {CallContext.class},
                                    (_, method, arguments) -> {
                                        // A notice changes no result.
                                        if (!method.getName().equals("notice")) {
                                            impure.add(name);
                                        }
                                        return method.invoke(new TestContext(), arguments);
                                    });
            List<SqlType> types = function.argumentTypes().stream().map(this::concrete).toList();
            if (types.stream().anyMatch(type -> samplesOf(type).isEmpty())) {
                uncalled.add(name);
                continue;
            }
            for (int i = 0; i < 30; i++) {
                Object[] arguments =
                        types.stream()
                                .map(this::samplesOf)
                                .map(all -> all.get(random.nextInt(all.size())))
                                .toArray();
                outcome(() -> {
                    Object result =
                            Calls.implementation(
                                            function, types, concrete(function.resultType()), false)
                                    .call(watched, arguments);
                    return result instanceof Iterator<?> rows && rows.hasNext()
                            ? rows.next()
                            : result;
                });
            }
        }
        assertThat(impure).as("functions that read the session").isEmpty();
        assertThat(uncalled).as("functions without sample arguments").isEmpty();
    }

    @Test
    void pureCastsIgnoreTheSettings() {
        int compared = 0;
        for (SqlType source : Types.all()) {
            for (SqlType target : Types.all()) {
                if (outcome(() -> Casts.find(source, target, CastContext.EXPLICIT))
                                instanceof Coercion cast
                        && !cast.dependsOnSession()) {
                    for (Object value : samplesOf(source)) {
                        compared++;
                        assertThat(outcome(() -> cast.apply(value, OTHER)))
                                .as("%s from %s to %s", value, source, target)
                                .isEqualTo(outcome(() -> cast.apply(value, SessionFormat.DEFAULT)));
                    }
                }
            }
        }
        assertThat(compared).isGreaterThan(1_000);
    }

    /// Polymorphic parameters get the type that depends on the most settings.
    private SqlType concrete(SqlType type) {
        return type.kind() != TypeKind.PSEUDO
                ? type
                : Types.byName(
                        switch (type.name()) {
                            case "anyarray", "anycompatiblearray" -> "_timestamptz";
                            case "anyrange", "anycompatiblerange" -> "tstzrange";
                            case "anymultirange", "anycompatiblemultirange" -> "tstzmultirange";
                            default -> "timestamptz";
                        });
    }

    private List<Object> samplesOf(SqlType type) {
        if (type.sameTypeAs(SqlType.REGCONFIG)) {
            // Another one is read from the catalog, which fails where there is no session.
            return BuiltIns.CONFIGURATIONS.stream().<Object>map(Configuration::oid).toList();
        }
        if (type.kind() == TypeKind.RECORD) {
            return List.of(List.of(new TypedDatum(SqlType.TIMESTAMPTZ, 1L)));
        }
        return samples.computeIfAbsent(
                type,
                _ ->
                        TEXTS.stream()
                                .map(text ->
                                        outcome(() ->
                                                TypeText.decode(type, text, SessionFormat.DEFAULT)))
                                .filter(value -> !(value instanceof ErrorCode))
                                .toList());
    }

    /// The value, or the code of the error.
    private static Object outcome(Supplier<Object> computation) {
        try {
            return computation.get();
        } catch (QuorateException refused) {
            return refused.code();
        }
    }
}
