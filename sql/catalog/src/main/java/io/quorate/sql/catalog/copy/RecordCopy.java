package io.quorate.sql.catalog.copy;

import io.quorate.common.check.Check;
import java.io.Serializable;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Copies a record with some components changed, so that no descriptor has to list all of its own:
/// `RecordCopy.of(index).set(IndexDescriptor::name).to(name).build()`.
///
/// It uses reflection, which is fast enough for DDL but not for decoding or planning.
public final class RecordCopy<R extends Record> {
    private static final ClassValue<Layout> LAYOUTS =
            new ClassValue<>() {
                @Override
                protected Layout computeValue(Class<?> type) {
                    List<Method> accessors =
                            Stream.of(type.getRecordComponents())
                                    .map(RecordComponent::getAccessor)
                                    .toList();
                    Class<?>[] types =
                            accessors.stream().map(Method::getReturnType).toArray(Class<?>[]::new);
                    Constructor<?> constructor = reflect(() -> type.getDeclaredConstructor(types));
                    // Otherwise each call walks the stack to check its caller's access.
                    accessors.forEach(accessor -> accessor.setAccessible(true));
                    constructor.setAccessible(true);
                    return new Layout(accessors, constructor);
                }
            };

    /// By the class of a method reference, the method that describes it.
    private static final ClassValue<Method> DESCRIBERS =
            new ClassValue<>() {
                @Override
                protected Method computeValue(Class<?> type) {
                    Method describe = reflect(() -> type.getDeclaredMethod("writeReplace"));
                    describe.setAccessible(true);
                    return describe;
                }
            };

    private final Class<R> type;
    private final Layout layout;
    private final @Nullable Object[] values;

    /// A method reference to a component's accessor. Serializable, since only such a one tells its name.
    public interface Accessor<R, V> extends Serializable {
        @Nullable V of(R record);
    }

    /// A separate step, so that the accessor alone decides the type of the value.
    public interface Assignment<R extends Record, V> {
        RecordCopy<R> to(@Nullable V value);
    }

    private record Layout(List<Method> accessors, Constructor<?> constructor) {}

    private RecordCopy(Class<R> type, R record) {
        this.type = type;
        this.layout = LAYOUTS.get(type);
        this.values = reflect(() -> componentsOf(record, layout.accessors()));
    }

    private static @Nullable Object[] componentsOf(Record record, List<Method> accessors)
            throws ReflectiveOperationException {
        Object[] noArguments = {};
        @Nullable Object[] components = new Object[accessors.size()];
        for (int i = 0; i < components.length; i++) {
            components[i] = accessors.get(i).invoke(record, noArguments);
        }
        return components;
    }

    @SuppressWarnings("unchecked") // Records are final.
    public static <R extends Record> RecordCopy<R> of(R record) {
        return new RecordCopy<>((Class<R>) record.getClass(), record);
    }

    public <V> Assignment<R, V> set(Accessor<R, V> accessor) {
        int position = positionOf(reflect(() -> nameOf(accessor)));
        return value -> {
            values[position] = value;
            return this;
        };
    }

    /// Changes a component, unless it is null.
    @SuppressWarnings("unchecked") // The accessor gives the component's type.
    public <V> RecordCopy<R> map(Accessor<R, V> accessor, UnaryOperator<V> change) {
        int position = positionOf(reflect(() -> nameOf(accessor)));
        V old = (V) values[position];
        values[position] = old == null ? null : change.apply(old);
        return this;
    }

    /// Changes each element of a list.
    public <V> RecordCopy<R> mapEach(Accessor<R, List<V>> accessor, UnaryOperator<V> change) {
        return map(accessor, all -> all.stream().map(change).toList());
    }

    /// Calls the canonical constructor, and throws what that throws.
    public R build() {
        return type.cast(reflect(() -> layout.constructor().newInstance(values)));
    }

    private static String nameOf(Accessor<?, ?> accessor) throws ReflectiveOperationException {
        Method describe = DESCRIBERS.get(accessor.getClass());
        return ((SerializedLambda) describe.invoke(accessor)).getImplMethodName();
    }

    private int positionOf(String name) {
        for (int i = 0; i < values.length; i++) {
            if (layout.accessors().get(i).getName().equals(name)) {
                return i;
            }
        }
        throw Check.unreachable(name + " is no component of " + type.getName());
    }

    private interface Reflection<T> {
        T call() throws ReflectiveOperationException;
    }

    private static <T> T reflect(Reflection<T> reflection) {
        try {
            return reflection.call();
        } catch (ReflectiveOperationException failure) {
            if (failure.getCause() instanceof RuntimeException thrown) {
                throw thrown;
            }
            if (failure.getCause() instanceof Error thrown) {
                throw thrown;
            }
            throw new IllegalStateException("a record cannot be copied", failure);
        }
    }
}
