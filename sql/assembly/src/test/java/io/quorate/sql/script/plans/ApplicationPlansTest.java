package io.quorate.sql.script.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import io.quorate.sql.type.SqlType;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Replays the statements of `bench/run application`, and counts every run of the optimizer as a miss.
@Scaled
@DefaultTier
final class ApplicationPlansTest {
    private static final Path SOURCES = Path.of("../../bench/application");
    private static final int SHRINK = Tier.size(30, 2);

    /// The full form counts from an empty cache.
    private static final int WARM_UP_PASSES = Tier.size(20, 0);

    private static final int PASSES = Tier.size(15, 200);

    @Test
    void nineteenOfTwentyStatementsUseACachedPlan(@TempDir Path classes) throws Exception {
        assertThat(
                        ToolProvider.getSystemJavaCompiler()
                                .run(
                                        null,
                                        null,
                                        null,
                                        "-proc:none",
                                        "-d",
                                        classes.toString(),
                                        "-cp",
                                        SOURCES.toString(),
                                        SOURCES.resolve("Generator.java").toString()))
                .isZero();
        LoneNode node = new LoneNode();
        try (URLClassLoader loader = new URLClassLoader(new URL[] {classes.toUri().toURL()});
                Session session =
                        node.engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            Object workload = call(loader.loadClass("Workload"), "read", SOURCES, SHRINK);
            Constructor<?> constructor = loader.loadClass("Generator").getDeclaredConstructors()[0];
            constructor.setAccessible(true);
            Object generator = constructor.newInstance(workload, 1L);
            load(session, workload, generator);
            for (boolean hasParameters : new boolean[] {false, true}) {
                replay(session, workload, generator, hasParameters, WARM_UP_PASSES);
                long before = node.plansMade();
                int statements = replay(session, workload, generator, hasParameters, PASSES);

                assertThat(node.plansMade() - before)
                        .as("plans, with parameters: %s", hasParameters)
                        .isLessThan(statements / 20);
            }
        }
    }

    private static void load(Session session, Object workload, Object generator)
            throws ReflectiveOperationException {
        ((List<?>) call(workload, "setup")).forEach(sql -> Statements.run(session, sql.toString()));
        for (Object table : ((Map<?, ?>) call(workload, "tables")).values()) {
            List<String> rows = new ArrayList<>();
            for (long row = (int) call(table, "rows"); row > 0; row--) {
                rows.add(
                        ((List<?>) call(generator, "row", table, row))
                                .stream()
                                        .map(value -> value.toString().replace("'", "''"))
                                        .collect(Collectors.joining("','", "('", "')")));
            }
            Statements.run(
                    session,
                    "insert into " + call(table, "name") + " values " + String.join(",", rows));
            Statements.run(session, "analyze " + call(table, "name"));
        }
    }

    /// Returns how many statements needed a plan.
    private static int replay(
            Session session, Object workload, Object generator, boolean hasParameters, int passes)
            throws ReflectiveOperationException {
        int count = 0;
        for (int pass = 0; pass < passes; pass++) {
            for (Object kind : (List<?>) call(workload, "kinds")) {
                for (Object sql : (List<?>) call(generator, "statements", kind)) {
                    SentStatement statement =
                            hasParameters
                                    ? withParameters(
                                            (String) call(sql, "text"),
                                            (List<?>) call(sql, "values"))
                                    : SentStatement.of((String) call(sql, "withLiterals"));
                    statement.run(session);
                    count +=
                            statement.sql().matches("(?is)(select|insert|update|delete).*") ? 1 : 0;
                }
            }
        }
        return count;
    }

    /// With the types that pgjdbc declares.
    private static SentStatement withParameters(String text, List<?> values) {
        List<Integer> types = new ArrayList<>();
        List<@Nullable String> texts = new ArrayList<>();
        String sql =
                Pattern.compile("\\?")
                        .matcher(text)
                        .replaceAll(_ -> {
                            Object value = values.get(types.size());
                            types.add(typeOf(value).oid());
                            texts.add(
                                    value instanceof UUID[] ids
                                            ? Arrays.toString(ids)
                                                    .replace('[', '{')
                                                    .replace(']', '}')
                                            : value.toString());
                            return "\\$" + types.size();
                        });
        return new SentStatement(sql, types, texts);
    }

    private static SqlType typeOf(Object value) {
        return switch (value) {
            case Integer _ -> SqlType.INT4;
            case Long _ -> SqlType.INT8;
            case BigDecimal _ -> SqlType.NUMERIC;
            case OffsetDateTime _ -> SqlType.TIMESTAMPTZ;
            case UUID _ -> SqlType.UUID;
            case UUID[] _ -> Objects.requireNonNull(SqlType.arrayOf(SqlType.UUID));
            default -> SqlType.VARCHAR;
        };
    }

    /// The benchmark is a source program, and no module that a test could depend on.
    private static Object call(Object target, String name, Object... arguments)
            throws ReflectiveOperationException {
        Class<?> type = target instanceof Class<?> own ? own : target.getClass();
        Method method =
                Arrays.stream(type.getDeclaredMethods())
                        .filter(each -> each.getName().equals(name))
                        .findAny()
                        .orElseThrow();
        method.setAccessible(true);
        return method.invoke(target, arguments);
    }
}
