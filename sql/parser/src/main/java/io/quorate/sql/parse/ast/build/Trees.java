package io.quorate.sql.parse.ast.build;

import io.quorate.common.check.Check;
import io.quorate.sql.parse.ast.Node;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Walks and rebuilds trees of any kind. It goes by the components of the records, so that a new kind
/// of node needs nothing here; it is meant for schema changes, not for statements that run often.
public final class Trees {
    /// Each call of [Class#getRecordComponents] returns new accessors, which are slow to link.
    private static final ClassValue<List<RecordComponent>> COMPONENTS =
            new ClassValue<>() {
                @Override
                protected List<RecordComponent> computeValue(Class<?> type) {
                    return List.of(type.getRecordComponents());
                }
            };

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
        List<RecordComponent> components = COMPONENTS.get(part.getClass());
        Class<?>[] types = new Class<?>[components.size()];
        @Nullable Object[] values = new Object[components.size()];
        boolean changed = false;
        try {
            for (int i = 0; i < components.size(); i++) {
                types[i] = components.get(i).getType();
                Object before = components.get(i).getAccessor().invoke(part);
                values[i] = rewriteValue(before, mapping);
                changed |= before != values[i];
            }
            if (!changed) {
                return part;
            }
            Constructor<?> constructor = part.getClass().getDeclaredConstructor(types);
            return constructor.newInstance(values);
        } catch (ReflectiveOperationException impossible) {
            throw new IllegalStateException("the nodes of a tree are public records", impossible);
        }
    }
}
