package io.quorate.testing.runner;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A unit of work: one test class or method, in a JVM with the given system properties.
///
/// @param name `CLASS` or `CLASS#METHOD`, with the package. A `*` in the method matches any text.
/// @param knownTime what its annotations say that it needs, or zero
record Suite(TestModule module, String name, List<String> properties, Duration knownTime) {
    static final String LONG_FORM = "-Dquorate.full=true";
    private static final Predicate<String> SEED_PROPERTY =
            Pattern.compile("-Dquorate\\.(first|seeds?|turn)=\\S*").asMatchPredicate();

    Suite withProperties(List<String> more) {
        return new Suite(
                module,
                name,
                Stream.concat(properties.stream(), more.stream()).toList(),
                knownTime);
    }

    boolean sharesJvmWith(Suite other) {
        return module.name().equals(other.module.name())
                && jvmProperties().equals(other.jvmProperties());
    }

    /// The properties that choose seeds. They are set for this suite alone, so other seeds need no other JVM.
    List<String> seedProperties() {
        return properties.stream().filter(SEED_PROPERTY).toList();
    }

    List<String> jvmProperties() {
        return properties.stream().filter(SEED_PROPERTY.negate()).toList();
    }

    /// The part of this class that `CLASS` or `CLASS#METHOD` names. The package may be left out.
    Optional<Suite> select(String selector) {
        String type = selector.split("#", 2)[0];
        return ("." + name).endsWith("." + type)
                ? Optional.of(
                        new Suite(
                                module,
                                name + selector.substring(type.length()),
                                properties,
                                knownTime))
                : Optional.empty();
    }

    String className() {
        return name.split("#", 2)[0];
    }

    String title() {
        return module.name() + " " + name.substring(name.lastIndexOf('.') + 1);
    }
}
