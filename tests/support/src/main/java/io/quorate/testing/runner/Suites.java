package io.quorate.testing.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds the suites of a run.
final class Suites {
    /// The modules that take longest, which have to start first.
    private static final List<String> SLOW_MODULES =
            List.of(
                    "tests/cluster",
                    "tests/sim",
                    "tests/clients",
                    "sql/assembly",
                    "tests/sqllogic",
                    "server");

    private Suites() {}

    /// Lists the classes that have tests with these tags.
    static List<Suite> discover(List<TestModule> modules, String tags)
            throws IOException, InterruptedException {
        String classPath =
                modules.stream()
                        .flatMap(module -> Stream.of(module.classPath().split(File.pathSeparator)))
                        .distinct()
                        .collect(Collectors.joining(File.pathSeparator));
        ProcessBuilder builder =
                new ProcessBuilder(
                        Worker.JAVA,
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        classPath,
                        "io.quorate.testing.worker.Discovery",
                        tags);
        modules.forEach(module -> builder.command().add(module.folder() + "/target/test-classes"));
        Process process = builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("listing the tests failed: " + output);
        }
        return output.lines()
                .flatMap(line -> Event.parse(line).stream())
                .map(found ->
                        new Suite(
                                modules.get(Integer.parseInt(found.field(0))),
                                found.field(1),
                                List.of(),
                                Duration.ofMinutes(Long.parseLong(found.field(2)))))
                .sorted(
                        Comparator.comparingInt((Suite suite) ->
                                        -SLOW_MODULES.reversed().indexOf(suite.module().name()))
                                .thenComparing(suite -> suite.module().name())
                                .thenComparing(Suite::name))
                .toList();
    }

    /// The suites that `selectors` name, or all if there is none, with more system properties.
    static List<Suite> select(List<Suite> all, List<String> selectors, List<String> properties) {
        List<Suite> selected = new ArrayList<>(selectors.isEmpty() ? all : List.of());
        for (String selector : selectors) {
            if (!selected.addAll(
                    all.stream().flatMap(each -> each.select(selector).stream()).toList())) {
                throw new IllegalArgumentException(
                        selector
                                + " is no test of this tier. One of the long tier needs "
                                + Suite.LONG_FORM);
            }
        }
        if (selected.isEmpty()) {
            throw new IllegalArgumentException("no test of this tier matches the arguments");
        }
        return selected.stream().map(suite -> suite.withProperties(properties)).toList();
    }
}
