package io.quorate.testing.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The one Maven build of a run. It compiles and packages.
final class Build {
    private static final Pattern MODULE = Pattern.compile("<module>(.*?)</module>");
    private static final int ERROR_LINES_MAX = 60;

    private final Path checkout;
    private final Path log;
    private final List<String> modules = new ArrayList<>();
    private final Process maven;

    Build(Path checkout, Options options, Path log) throws IOException {
        this.checkout = checkout;
        this.log = log;
        for (String module : modulesWithTests(checkout)) {
            if (options.covers(module) && holdsAny(checkout.resolve(module), options.tests())) {
                modules.add(module);
            }
        }
        if (modules.isEmpty()) {
            throw new IllegalArgumentException("no test of this tier matches the arguments");
        }
        for (String module : allModules(checkout)) {
            deleteStaleResources(checkout.resolve(module));
        }
        List<String> command =
                new ArrayList<>(
                        List.of("mvn", "-B", "-ntp", "-T1C", "-DskipTests", "-Ptest-runner"));
        if (options.runsLongForms()) {
            command.add("-Pfull");
        }
        if (!options.coversTheCheckout()) {
            command.addAll(List.of("-am", "-pl", String.join(",", modules)));
        }
        if (!modules.contains("tests/cluster")) {
            command.add("-Dassembly.skipAssembly");
        }
        command.add("verify");
        maven =
                new ProcessBuilder(command)
                        .directory(checkout.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
    }

    static List<String> modulesWithTests(Path checkout) throws IOException {
        return allModules(checkout).stream()
                .filter(module -> Files.isDirectory(checkout.resolve(module + "/src/test/java")))
                .toList();
    }

    /// Deletes the copies of resources whose source is gone, and the jars that hold them. Maven keeps both.
    static void deleteStaleResources(Path module) throws IOException {
        for (String kind : List.of("main", "test")) {
            Path copies =
                    module.resolve(kind.equals("main") ? "target/classes" : "target/test-classes");
            Path sources = module.resolve("src/" + kind + "/resources");
            if (Files.isDirectory(sources.resolveSibling("java"))
                    && Files.isDirectory(copies)
                    && delete(
                            copies,
                            Integer.MAX_VALUE,
                            file ->
                                    !file.toString().endsWith(".class")
                                            && !Files.exists(
                                                    sources.resolve(copies.relativize(file))))) {
                delete(module.resolve("target"), 1, file -> file.toString().endsWith(".jar"));
            }
        }
    }

    private static boolean delete(Path folder, int depth, Predicate<Path> condition)
            throws IOException {
        try (Stream<Path> all = Files.walk(folder, depth)) {
            List<Path> files = all.filter(Files::isRegularFile).filter(condition).toList();
            for (Path file : files) {
                Files.delete(file);
            }
            return !files.isEmpty();
        }
    }

    private static List<String> allModules(Path checkout) throws IOException {
        return MODULE.matcher(Files.readString(checkout.resolve("pom.xml")))
                .results()
                .map(match -> match.group(1))
                .distinct()
                .toList();
    }

    /// The modules with tests, once the build has succeeded.
    List<TestModule> modules() throws IOException {
        List<TestModule> built = new ArrayList<>();
        for (String module : modules) {
            built.add(TestModule.read(checkout, module));
        }
        return built;
    }

    /// Waits for the end of the build, and prints its errors if it has failed.
    boolean awaitSuccess(PrintStream out, CpuMeter meter) throws IOException, InterruptedException {
        while (!maven.waitFor(Duration.ofSeconds(1))) {
            meter.sample();
        }
        if (maven.exitValue() == 0) {
            return true;
        }
        new String(Files.readAllBytes(log), UTF_8)
                .lines()
                .filter(line -> line.contains("[ERROR]") || line.matches(".*WARNING.*\\.java.*"))
                .limit(ERROR_LINES_MAX)
                .forEach(out::println);
        out.println(
                "The build failed; see "
                        + log
                        + ". Repeat it with: JAVA_HOME='"
                        + System.getProperty("java.home")
                        + "' mvn -DskipTests verify");
        return false;
    }

    private static boolean holdsAny(Path module, List<String> tests) throws IOException {
        List<String> files =
                tests.stream().map(test -> test.split("#")[0].replace('.', '/') + ".java").toList();
        try (Stream<Path> sources = Files.walk(module.resolve("src/test/java"))) {
            return files.isEmpty()
                    || sources.anyMatch(each -> files.stream().anyMatch(each::endsWith));
        }
    }
}
