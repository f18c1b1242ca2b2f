package io.quorate.tests.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks the statistics of `bench/run compare`. The benchmark is in no module, so the test compiles its source.
class BenchmarkEstimateTest {
    @Test
    void ratiosGiveTheirMeanRangeAndVerdict(@TempDir Path classes) throws Exception {
        String source = Code.root().resolve("bench/compare/Estimate.java").toString();
        assertThat(
                        ToolProvider.getSystemJavaCompiler()
                                .run(
                                        null,
                                        null,
                                        null,
                                        "-proc:none",
                                        "-d",
                                        classes.toString(),
                                        source))
                .isZero();
        try (URLClassLoader loader = new URLClassLoader(new URL[] {classes.toUri().toURL()})) {
            Estimates estimates = new Estimates(loader.loadClass("Estimate"));
            Object equal = estimates.of(0.99, 1.0, 1.01, 1.0);
            Object tenthMore = estimates.of(1.08, 1.1, 1.12, 1.1);

            // The logarithms have the standard error ln 2 / √5, and Student's t is 2.776.
            Object wide = estimates.of(1, 1, 2, 4, 4);
            assertThat(wide).hasToString("2.000 (0.85–4.73)");
            assertThat(estimates.average(wide, wide, wide, wide)).hasToString("2.000 (1.30–3.08)");

            assertThat(estimates.verdict(equal, equal)).isEqualTo("SAME");
            assertThat(estimates.verdict(tenthMore, equal)).isEqualTo("SLOWER");
            assertThat(estimates.verdict(estimates.of(0.89, 0.9, 0.91), equal)).isEqualTo("FASTER");
            assertThat(estimates.verdict(wide, equal)).isEqualTo("UNDECIDED");
            assertThat(estimates.verdict(estimates.of(0.8, 1, 1.25), equal)).isEqualTo("UNDECIDED");
            assertThat(estimates.verdict(equal, tenthMore)).isEqualTo("UNUSABLE");
            assertThat(estimates.verdict(equal, estimates.of(0.9, 0.9))).isEqualTo("UNUSABLE");
            assertThat(estimates.verdict(equal, estimates.of(1, Double.NaN))).isEqualTo("UNUSABLE");
        }
    }

    private record Estimates(Class<?> type) {
        Object of(double... ratios) throws ReflectiveOperationException {
            return method("of", double[].class).invoke(null, (Object) ratios);
        }

        Object average(Object... parts) throws ReflectiveOperationException {
            return method("average", List.class).invoke(null, List.of(parts));
        }

        String verdict(Object candidate, Object control) throws ReflectiveOperationException {
            return method("verdict", type).invoke(candidate, control).toString();
        }

        private Method method(String name, Class<?> parameter) throws NoSuchMethodException {
            Method method = type.getDeclaredMethod(name, parameter);
            method.setAccessible(true);
            return method;
        }
    }
}
