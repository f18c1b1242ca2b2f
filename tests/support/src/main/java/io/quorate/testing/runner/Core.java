package io.quorate.testing.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Divides the default tier into its core and the rest, as `tests/core.txt` says.
///
/// A class that the file does not name runs whole in the core. A class that it names runs whole in
/// the rest, so the two parts together never run less than the whole tier.
///
/// @param budgets the CPU time that the core may use, by module
record Core(Map<String, Duration> budgets, List<Rule> rules) {
    static final String FILE = "tests/core.txt";

    private static final Pattern HEADING = Pattern.compile("\\[(\\S+)] (\\d{1,6}) s");

    /// Takes a class out of the core, or all of it but one part.
    ///
    /// @param selector `CLASS` or `CLASS#METHOD`
    /// @param isKept whether the core runs what the selector names, with the given properties
    record Rule(String module, String selector, boolean isKept, List<String> properties) {
        boolean names(Suite suite) {
            return suite.module().name().equals(module) && suite.select(selector).isPresent();
        }
    }

    static Core read(Path checkout, List<String> modules) throws IOException {
        return parse(
                Files.readAllLines(checkout.resolve(FILE)),
                modules.stream().filter(each -> !each.equals(Options.LONG_TIER_MODULE)).toList());
    }

    /// @param modules those that have tests. Each needs a budget, and so does the build.
    static Core parse(List<String> lines, List<String> modules) {
        List<String> budgeted =
                Stream.concat(Stream.of(Report.BUILD), modules.stream()).sorted().toList();
        Map<String, Duration> budgets = new HashMap<>();
        List<Rule> rules = new ArrayList<>();
        String module = Report.BUILD;
        for (String line : lines) {
            String text = line.replaceFirst("(^|\\s)#.*", "").strip();
            Matcher heading = HEADING.matcher(text);
            if (heading.matches()) {
                module = heading.group(1);
                Duration budget = Duration.ofSeconds(Long.parseLong(heading.group(2)));
                if (!budgeted.contains(module) || budgets.put(module, budget) != null) {
                    throw invalid(module + " has no tests, or has two headings");
                }
            } else if (!text.isEmpty()) {
                rules.addAll(parseRules(module, text));
            }
        }
        for (String each : budgeted) {
            if (!budgets.containsKey(each)) {
                throw invalid(each + " needs a heading with its budget: [" + each + "] SECONDS s");
            }
        }
        return new Core(Map.copyOf(budgets), List.copyOf(rules));
    }

    /// Returns the classes and parts of classes that the core runs.
    ///
    /// @param classes all test classes of some modules
    List<Suite> select(List<Suite> classes) {
        requireKnownClasses(classes);
        return classes.stream().flatMap(this::partsInCore).toList();
    }

    /// Returns the classes that the core does not run whole.
    List<Suite> selectRest(List<Suite> classes) {
        requireKnownClasses(classes);
        return classes.stream().filter(this::isNamed).toList();
    }

    private static List<Rule> parseRules(String module, String text) {
        List<String> words = List.of(text.split(" +"));
        if (text.matches("omit( +[A-Z]\\w*)+") && !module.equals(Report.BUILD)) {
            return words.stream()
                    .skip(1)
                    .map(name -> new Rule(module, name, false, List.of()))
                    .toList();
        }
        if (text.matches("only +[A-Z]\\w*(#[\\w*]+)?( +-D\\S+=\\S+)*")
                && !module.equals(Report.BUILD)) {
            return List.of(new Rule(module, words.get(1), true, words.subList(2, words.size())));
        }
        throw invalid("'" + text + "' is neither a heading nor a rule of a module");
    }

    private Stream<Suite> partsInCore(Suite suite) {
        if (!isNamed(suite)) {
            return Stream.of(suite);
        }
        return rules.stream()
                .filter(rule -> rule.isKept() && rule.names(suite))
                .map(rule ->
                        suite.select(rule.selector())
                                .orElseThrow()
                                .withProperties(rule.properties()));
    }

    private boolean isNamed(Suite suite) {
        return rules.stream().anyMatch(rule -> rule.names(suite));
    }

    /// Refuses a rule whose class was renamed or deleted.
    private void requireKnownClasses(List<Suite> classes) {
        for (Rule rule : rules) {
            if (classes.stream().anyMatch(suite -> suite.module().name().equals(rule.module()))
                    && classes.stream().noneMatch(rule::names)) {
                throw invalid(
                        rule.selector() + " is no test of the default tier in " + rule.module());
            }
        }
    }

    private static IllegalArgumentException invalid(String reason) {
        return new IllegalArgumentException(FILE + ": " + reason);
    }
}
