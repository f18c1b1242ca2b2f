package io.quorate.testing.runner;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The command line of `tests/run`.
///
/// @param time how long the long tier runs
/// @param shard the part of the selected classes that this machine runs
/// @param modules the modules to test, or none for all
/// @param tests the classes and methods to run, or none for all
record Options(
        Tier tier,
        Duration time,
        Shard shard,
        List<String> modules,
        List<String> tests,
        List<String> properties) {
    static final String USAGE =
            """
            Usage: tests/run [quick | all | long MINUTES] [--shard K/N] [MODULE]... [CLASS[#METHOD]]... [-DNAME=VALUE]...

              tests/run                     the default tier, which must pass before a change lands
              tests/run all --shard 2/4     the second quarter of the whole default tier
              tests/run quick sql/engine    unit tests, of all modules or some
              tests/run long 60             slow suites and new seeds; resumes where it stopped
              tests/run long 0              lists what the long tier has not run since which commit
              tests/run BankSimTest -Dquorate.seed=7
              tests/run 'BankSimTest#money*'

            See docs/internals/running-tests.md.\
            """;

    static final String ALL_TAGS = "any() | none()";

    enum Tier {
        QUICK,
        DEFAULT,
        LONG
    }

    static Options parse(List<String> arguments, List<String> knownModules) {
        List<String> words = new ArrayList<>(arguments);
        Tier tier = Tier.DEFAULT;
        Duration time = Duration.ZERO;
        if (words.indexOf("quick") == 0) {
            tier = Tier.QUICK;
            words.removeFirst();
        } else if (words.indexOf("all") == 0) {
            words.removeFirst();
        } else if (words.indexOf("long") == 0) {
            tier = Tier.LONG;
            words.removeFirst();
            if (words.isEmpty() || !words.getFirst().matches("\\d{1,6}")) {
                throw new IllegalArgumentException("long needs a number of minutes\n" + USAGE);
            }
            time = Duration.ofMinutes(Long.parseLong(words.removeFirst()));
        }
        Shard shard = Shard.WHOLE;
        int flag = words.indexOf("--shard");
        if (flag >= 0) {
            if (tier == Tier.LONG) {
                throw new IllegalArgumentException(
                        "long takes no --shard, because each machine draws its own seeds");
            }
            words.remove(flag);
            shard = Shard.parse(flag < words.size() ? words.remove(flag) : "");
        }
        List<String> modules = new ArrayList<>();
        List<String> tests = new ArrayList<>();
        List<String> properties = new ArrayList<>();
        for (String word : words) {
            String folder = word.replaceAll("/$", "") + "/";
            List<String> named =
                    knownModules.stream().filter(each -> (each + "/").startsWith(folder)).toList();
            if (word.startsWith("-D")) {
                properties.add(word);
            } else if (!named.isEmpty()) {
                modules.addAll(named);
            } else if (word.matches("([a-z]\\w*\\.)*[A-Z]\\w*(#[\\w*]+)?")) {
                tests.add(word);
            } else {
                throw new IllegalArgumentException(
                        word + " is neither a module with tests nor a test class\n" + USAGE);
            }
        }
        return new Options(tier, time, shard, modules, tests, properties);
    }

    boolean isWholeDefaultTier() {
        return tier == Tier.DEFAULT && modules.isEmpty() && tests.isEmpty();
    }

    boolean runsLongForms() {
        return tier == Tier.LONG || properties.contains(Suite.LONG_FORM);
    }

    /// JUnit's expression for the tags that run.
    String tags() {
        return switch (tier) {
            case QUICK -> "!long & !default";
            case DEFAULT -> runsLongForms() ? ALL_TAGS : "!long";
            case LONG -> "long | scaled";
        };
    }

    /// The modules under `tests` run whole clusters, so none of their tests is quick.
    boolean covers(String module) {
        return (modules.isEmpty() || modules.contains(module))
                && (tier != Tier.QUICK || !module.startsWith("tests/"))
                && (runsLongForms() || !module.equals("tests/shaded"));
    }
}
