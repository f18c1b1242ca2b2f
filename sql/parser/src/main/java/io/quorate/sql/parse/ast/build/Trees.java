package io.quorate.sql.parse.ast.build;

import io.quorate.common.check.Check;
import io.quorate.sql.parse.ast.Expression.ColumnReference;
import io.quorate.sql.parse.ast.Node;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Walks and rebuilds trees of any kind. It goes by the components of the records, so that a new kind
/// of node needs nothing here; it is meant for schema changes, not for statements that run often.
public final class Trees {
    /// Each call of [Class#getRecordComponents] returns new accessors, which are slow to link.
    private static final ClassValue<Members> MEMBERS =
            new ClassValue<>() {
                @Override
                protected Members computeValue(Class<?> type) {
                    return Members.of(type);
                }
            };

    /// The accessors and the canonical constructor of a record. Their calls skip the access check.
    private record Members(List<Method> accessors, Constructor<?> constructor) {
        static Members of(Class<?> type) {
            List<Method> accessors =
                    Stream.of(type.getRecordComponents())
                            .map(RecordComponent::getAccessor)
                            .toList();
            accessors.forEach(accessor -> accessor.setAccessible(true));
            try {
                Constructor<?> constructor =
                        type.getDeclaredConstructor(
                                accessors.stream()
                                        .map(Method::getReturnType)
                                        .toArray(Class<?>[]::new));
                constructor.setAccessible(true);
                return new Members(accessors, constructor);
            } catch (NoSuchMethodException impossible) {
                throw new IllegalStateException("a record has a canonical constructor", impossible);
            }
        }
    }

    private Trees() {}

    /// The tree with some nodes replaced. What `mapping` answers with another node is taken as it is,
    /// without looking inside.
    ///
    /// @param <T> the kind of the root, which must not be replaced by one of another kind
    @SuppressWarnings("unchecked")
    public static <T extends Node> T rewrite(T root, UnaryOperator<Node> mapping) {
        Node mapped = mapping.apply(root);
        return (T) (mapped != root ? mapped : mapChildren(root, child -> rewrite(child, mapping)));
    }

    /// The node with each direct child replaced; the same object if no child changes.
    public static Node mapChildren(Node node, UnaryOperator<Node> mapping) {
        return node instanceof Record part ? (Node) rebuild(part, mapping) : node;
    }

    /// Every node, each before those inside it.
    public static void walk(Node root, Consumer<Node> visitor) {
        rewrite(
                root,
                node -> {
                    visitor.accept(node);
                    return node;
                });
    }

    /// Lists the nodes of one class, in the order of [#walk].
    public static <T extends Node> List<T> findAll(Node root, Class<T> kind) {
        List<Node> nodes = new ArrayList<>();
        walk(root, nodes::add);
        return nodes.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    public static boolean anyMatch(Node root, Predicate<Node> test) {
        return findAll(root, Node.class).stream().anyMatch(test);
    }

    /// Lists the columns that a tree names, each once and without its qualifier.
    public static Set<String> columnNames(Node root) {
        Set<String> names = new LinkedHashSet<>();
        findAll(root, ColumnReference.class).forEach(column -> names.add(column.last()));
        return names;
    }

    private static @Nullable Object rewriteValue(
            @Nullable Object value, UnaryOperator<Node> mapping) {
        return switch (value) {
            case null -> null;
            case Node node -> mapping.apply(node);
            case List<?> list -> {
                List<Object> rebuilt = new ArrayList<>();
                boolean changed = false;
                for (Object each : list) {
                    rebuilt.add(Check.present(rewriteValue(each, mapping), "lists hold no nulls"));
                    changed |= rebuilt.getLast() != each;
                }
                yield changed ? rebuilt : list;
            }
            case Record part when part.getClass().getPackage() == Node.class.getPackage() ->
                    rebuild(part, mapping);
            default -> value;
        };
    }

    private static Object rebuild(Record part, UnaryOperator<Node> mapping) {
        Members members = MEMBERS.get(part.getClass());
        @Nullable Object[] values = new Object[members.accessors().size()];
        boolean changed = false;
        try {
            for (int i = 0; i < values.length; i++) {
                Object before = members.accessors().get(i).invoke(part);
                values[i] = rewriteValue(before, mapping);
                changed |= before != values[i];
            }
            return changed ? members.constructor().newInstance(values) : part;
        } catch (ReflectiveOperationException impossible) {
            throw new IllegalStateException("the nodes of a tree are public records", impossible);
        }
    }
}
