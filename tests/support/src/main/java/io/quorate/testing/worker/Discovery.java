package io.quorate.testing.worker;

import io.quorate.testing.LongTier;
import io.quorate.testing.runner.Event;
import java.lang.reflect.AnnotatedElement;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.platform.engine.discovery.ClassNameFilter;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// Lists the test classes that match a tag expression.
public final class Discovery {
    private Discovery() {}

    /// @param arguments the tag expression, and then folders of test classes
    public static void main(String[] arguments) {
        for (int i = 1; i < arguments.length; i++) {
            TestPlan plan = discover(arguments[0], Path.of(arguments[i]));
            for (TestIdentifier engine : plan.getRoots()) {
                for (TestIdentifier suite : plan.getChildren(engine)) {
                    Class<?> type = ((ClassSource) suite.getSource().orElseThrow()).getJavaClass();
                    System.out.println(
                            Event.of(
                                            Event.Kind.FOUND,
                                            "" + (i - 1),
                                            type.getName(),
                                            "" + minutes(type))
                                    .line());
                }
            }
        }
    }

    private static TestPlan discover(String tags, Path folder) {
        return LauncherFactory.create()
                .discover(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectClasspathRoots(Set.of(folder)))
                                .filters(
                                        ClassNameFilter.includeClassNamePatterns("[^$]*"),
                                        TagFilter.includeTags(tags))
                                // For example, a private test method would only cause a warning.
                                .configurationParameter(
                                        "junit.platform.discovery.issue.severity.critical",
                                        "WARNING")
                                .configurationParameter(
                                        "junit.platform.discovery.issue.failure.phase", "discovery")
                                .build());
    }

    private static int minutes(Class<?> type) {
        return Stream.<AnnotatedElement>concat(
                        Stream.of(type), Stream.of(type.getDeclaredMethods()))
                .flatMap(each -> Stream.of(each.getAnnotationsByType(LongTier.class)))
                .mapToInt(LongTier::minutes)
                .sum();
    }
}
