package io.quorate.testing.worker;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.testing.runner.Event;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// Runs the tests that its input names, one `CLASS[#METHOD] [-DNAME=VALUE]...` on each line, and prints their results as events.
public final class Execution implements TestExecutionListener {
    /// Keeps an event short enough for one atomic write to a pipe.
    private static final int MESSAGE_CHARS_MAX = 600;

    private static final int TRACE_LINES_MAX = 200;

    private final PrintStream out = System.out;
    private final String className;
    private final Map<TestIdentifier, Long> startNanos = new HashMap<>();
    private boolean hasMethodRunATest;
    private Duration cpuAtLastResult = cpuTime();

    private Execution(String className) {
        this.className = className;
    }

    /// @param arguments the tag expression
    public static void main(String[] arguments) throws IOException {
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        System.setIn(InputStream.nullInputStream());
        // Threads that a test has left behind must not keep a broken JVM alive.
        Thread.currentThread()
                .setUncaughtExceptionHandler((_, error) -> {
                    error.printStackTrace(System.err);
                    Runtime.getRuntime().halt(1);
                });
        for (String line = requests.readLine(); line != null; line = requests.readLine()) {
            String[] words = line.strip().split(" -D");
            List<String[]> properties =
                    Stream.of(words).skip(1).map(word -> word.split("=", 2)).toList();
            properties.forEach(property -> System.setProperty(property[0], property[1]));
            String[] parts = words[0].split("#", 2);
            new Execution(parts[0]).run(arguments[0], parts.length > 1 ? parts[1] : "");
            properties.forEach(property -> System.clearProperty(property[0]));
        }
        System.exit(0);
    }

    private void run(String tags, String method) {
        String pattern = method.isEmpty() ? ".*" : method.replace("*", ".*");
        PostDiscoveryFilter named =
                test -> FilterResult.includedIf(methodOf(test.getSource()).matches(pattern));
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectClass(className))
                                .filters(TagFilter.includeTags(tags), named)
                                .build(),
                        this);
        report(Event.Kind.DONE);
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        startNanos.put(test, System.nanoTime());
        if (isMethod(test)) {
            hasMethodRunATest = false;
            report(Event.Kind.STARTED, nameOf(test));
        }
        hasMethodRunATest |= test.isTest();
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        reportTime(test);
        report(Event.Kind.SKIPPED, nameOf(test), shortened(reason));
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        switch (result.getStatus()) {
            case SUCCESSFUL -> {
                if (test.isTest()) {
                    reportTime(test);
                    report(Event.Kind.PASSED);
                    Duration before = cpuAtLastResult;
                    cpuAtLastResult = cpuTime();
                    out.printf(
                            "passed with %d ms of CPU: %s %s%n",
                            cpuAtLastResult.minus(before).toMillis(),
                            methodOf(test.getSource()),
                            shortened(test.getDisplayName()));
                } else if (isMethod(test) && !hasMethodRunATest) {
                    reportTime(test);
                    report(
                            Event.Kind.FAILED,
                            nameOf(test),
                            test.getDisplayName() + " made no test");
                }
            }
            case ABORTED ->
                    executionSkipped(
                            test, result.getThrowable().map(Throwable::getMessage).orElse(""));
            case FAILED -> {
                String cause = result.getThrowable().map(Throwable::toString).orElse("");
                reportTime(test);
                result.getThrowable().ifPresent(this::reportException);
                report(
                        Event.Kind.FAILED,
                        nameOf(test),
                        shortened(test.getDisplayName() + ": " + cause));
                out.println("FAILED " + nameOf(test) + " " + test.getDisplayName());
                result.getThrowable().ifPresent(error -> error.printStackTrace(out));
            }
        }
        startNanos.remove(test);
        if (isMethod(test)) {
            report(Event.Kind.ENDED);
        }
    }

    private void reportTime(TestIdentifier test) {
        long now = System.nanoTime();
        String method = methodOf(test.getSource());
        String name = isMethod(test) ? method : (method + " " + test.getDisplayName()).strip();
        report(
                Event.Kind.TIMED,
                test.getSource().orElse(null) instanceof MethodSource source
                        ? source.getClassName()
                        : className,
                shortened(name),
                "" + Duration.ofNanos(now - startNanos.getOrDefault(test, now)).toMillis());
    }

    private void reportException(Throwable error) {
        report(
                Event.Kind.THROWN,
                error.getClass().getName(),
                "" + (error instanceof AssertionError));
        StringWriter trace = new StringWriter();
        error.printStackTrace(new PrintWriter(trace));
        trace.toString()
                .lines()
                .limit(TRACE_LINES_MAX)
                .forEach(line -> report(Event.Kind.TRACE, shortened(line)));
    }

    /// Whether this is a whole method, and not a class or one of the tests that a method makes.
    private static boolean isMethod(TestIdentifier test) {
        return List.of("method", "test-template", "test-factory")
                .contains(test.getUniqueIdObject().getLastSegment().getType());
    }

    private String nameOf(TestIdentifier test) {
        String method = methodOf(test.getSource());
        return method.isEmpty() ? className : className + "#" + method;
    }

    private void report(Event.Kind kind, String... fields) {
        out.print(Event.of(kind, fields).line() + "\n");
        out.flush();
    }

    private static String methodOf(Optional<TestSource> source) {
        return source.orElse(null) instanceof MethodSource method ? method.getMethodName() : "";
    }

    private static String shortened(String text) {
        return text.substring(0, Math.min(text.length(), MESSAGE_CHARS_MAX));
    }

    private static Duration cpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }
}
