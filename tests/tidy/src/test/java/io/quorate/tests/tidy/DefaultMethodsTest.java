package io.quorate.tests.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Released interfaces grow by default methods, which the compiler lets an implementation forget. Ours must not.
class DefaultMethodsTest {
    private static final String TRANSACTION = "io.quorate.txn.internal.Transaction";

    private static final List<String> RELEASED =
            List.of(
                    "io.quorate.common.env.Env",
                    "io.quorate.raftstore.api.StateMachine",
                    "io.quorate.region.api.RegionClient",
                    "io.quorate.region.api.StorageEngine",
                    TRANSACTION,
                    "io.quorate.txn.internal.TransactionManager",
                    "io.quorate.sql.api.Client",
                    "io.quorate.sql.api.Session");

    /// Defaults that only pass all their arguments to another method of their interface.
    private static final Set<String> SHORTHANDS =
            Set.of(TRANSACTION + ".commit(io.quorate.tso.api.Timestamp)");

    private static JavaClasses classes;

    @BeforeAll
    static void load() {
        classes = Code.production();
    }

    /// A wrapper implements an interface and has a field of that type.
    @Test
    void wrappersOverrideEveryDefault() {
        List<String> wrappers = new ArrayList<>();
        List<String> dropped = new ArrayList<>();
        for (String name : RELEASED) {
            JavaClass released = classes.get(name);
            for (JavaClass type : released.getAllSubclasses()) {
                if (!type.isInterface()
                        && type.getAllFields().stream()
                                .filter(field ->
                                        !field.getModifiers().contains(JavaModifier.STATIC))
                                .anyMatch(field -> field.getRawType().isAssignableTo(name))) {
                    wrappers.add(type.getSimpleName());
                    inheritedDefaults(released, type)
                            .forEach(method -> dropped.add(type.getName() + " drops " + method));
                }
            }
        }
        assertThat(wrappers).contains("ClusterEnv");
        assertThat(dropped).isEmpty();
    }

    @Test
    void ourTransactionsInheritNoDefaultThatLosesMeaning() {
        JavaClass released = classes.get(TRANSACTION);
        assertThat(released.getAllSubclasses())
                .filteredOn(type -> !type.isInterface())
                .isNotEmpty()
                .allSatisfy(type -> assertThat(inheritedDefaults(released, type)).isEmpty());
    }

    private static List<String> inheritedDefaults(JavaClass released, JavaClass type) {
        return released.getMethods().stream()
                .filter(DefaultMethodsTest::isDefault)
                .filter(method -> !declares(type, method))
                .map(JavaMethod::getFullName)
                .filter(name -> !SHORTHANDS.contains(name))
                .sorted()
                .toList();
    }

    private static boolean isDefault(JavaMethod method) {
        Set<JavaModifier> modifiers = method.getModifiers();
        return modifiers.contains(JavaModifier.PUBLIC)
                && !modifiers.contains(JavaModifier.ABSTRACT)
                && !modifiers.contains(JavaModifier.STATIC);
    }

    private static boolean declares(JavaClass type, JavaMethod method) {
        String[] parameters =
                method.getRawParameterTypes().stream()
                        .map(JavaClass::getName)
                        .toArray(String[]::new);
        return type.tryGetMethod(method.getName(), parameters).isPresent()
                || type.getRawSuperclass().filter(base -> declares(base, method)).isPresent();
    }
}
