package io.quorate.testing.runner;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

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
            Usage: tests/run [quick | core | rest | all | long MINUTES] [--shard K/N] [MODULE]... [CLASS[#METHOD]]... [-DNAME=VALUE]...

              tests/run                     the core of the default tier
              tests/run all                 the whole default tier, which must pass before a change lands
              tests/run rest                what the core leaves out of that tier
              tests/run all --shard 2/4     the second quarter of that tier
              tests/run txn region          that tier in some modules; with `core`, only their core
              tests/run quick sql/engine    unit tests, of all modules or some
              tests/run long 60             slow suites and new seeds; resumes where it stopped
              tests/run long 0              lists what the long tier has not run since which commit
              tests/run BankSimTest -Dquorate.seed=7
              tests/run 'BankSimTest#money*'

            See docs/internals/running-tests.md.\
            """;

    /// The one module that has no tests in the default tier, because its build is slow.
    static final String LONG_TIER_MODULE = "tests/shaded";

    static final String ALL_TAGS = "any() | none()";

    enum Tier {
        QUICK,
        /// The part of the default tier that [Core] selects.
        CORE,
        /// The other part of the default tier.
        REST,
        /// The whole default tier.
        ALL,
        LONG
    }

    static Options parse(List<String> arguments, List<String> knownModules) {
        List<String> words = new ArrayList<>(arguments);
        Optional<Tier> namedTier =
                Stream.of(Tier.values())
                        .filter(each -> words.indexOf(each.name().toLowerCase(Locale.ROOT)) == 0)
                        .findFirst();
        namedTier.ifPresent(_ -> words.removeFirst());
        Tier tier = namedTier.orElse(Tier.ALL);
        Duration time = Duration.ZERO;
        if (tier == Tier.LONG) {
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
        if (namedTier.isEmpty() && words.isEmpty()) {
            tier = Tier.CORE;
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
        if ((tier == Tier.CORE || tier == Tier.REST)
                && !(tests.isEmpty() && properties.isEmpty())) {
            throw new IllegalArgumentException(
                    "core and rest are fixed, so they take modules but no classes or properties");
        }
        return new Options(tier, time, shard, modules, tests, properties);
    }

    /// Whether the run takes the default tier, or one of its parts, from every module.
    boolean coversTheCheckout() {
        return tier != Tier.QUICK && tier != Tier.LONG && modules.isEmpty() && tests.isEmpty();
    }

    boolean repeatsFailedSeeds() {
        return coversTheCheckout() && tier != Tier.CORE;
    }

    boolean runsLongForms() {
        return tier == Tier.LONG || properties.contains(Suite.LONG_FORM);
    }

    /// JUnit's expression for the tags that run.
    String tags() {
        return switch (tier) {
            case QUICK -> "!long & !default";
            case CORE, REST, ALL -> runsLongForms() ? ALL_TAGS : "!long";
            case LONG -> "long | scaled";
        };
    }

    /// The modules under `tests` run whole clusters, so none of their tests is quick.
    boolean covers(String module) {
        return (modules.isEmpty() || modules.contains(module))
                && (tier != Tier.QUICK || !module.startsWith("tests/"))
                && (runsLongForms() || !module.equals(LONG_TIER_MODULE));
    }
}
