package io.quorate.sql.ddl.alter;

import io.quorate.common.check.Check;
import io.quorate.sql.parse.ast.AlterAction;
import java.lang.reflect.Constructor;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds the class of each action among the subtypes of [BoundAction], so that no list names them.
public final class ActionBinder {
    private static final Map<Class<?>, Constructor<?>> BY_SYNTAX =
            classesOf(BoundAction.class)
                    .map(type -> type.getDeclaredConstructors()[0])
                    .collect(
                            Collectors.toUnmodifiableMap(
                                    each -> each.getParameterTypes()[0], each -> each));

    private ActionBinder() {}

    /// Returns the kinds of action that the parser has and no class binds. There must be none.
    public static List<Class<?>> unbound() {
        return classesOf(AlterAction.class).filter(type -> !BY_SYNTAX.containsKey(type)).toList();
    }

    static BoundAction bind(AlterAction syntax, Alteration run) {
        try {
            return (BoundAction)
                    Check.present(BY_SYNTAX.get(syntax.getClass()), "each action has a class")
                            .newInstance(syntax, run);
        } catch (ReflectiveOperationException error) {
            throw new LinkageError("cannot bind " + syntax.getClass().getSimpleName(), error);
        }
    }

    private static Stream<Class<?>> classesOf(Class<?> type) {
        return type.isSealed()
                ? Arrays.stream(type.getPermittedSubclasses()).flatMap(ActionBinder::classesOf)
                : Stream.of(type);
    }
}
