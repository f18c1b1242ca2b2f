package io.quorate.common.codec;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Chooses the codec for a declared type. Throws `InvariantBroken` for a type that has none.
final class Derivation {

    private static final Map<Class<?>, Scalar> SCALARS =
            Map.of(
                    boolean.class,
                    Scalar.BOOLEAN,
                    Boolean.class,
                    Scalar.BOOLEAN,
                    int.class,
                    Scalar.VAR_INT,
                    Integer.class,
                    Scalar.VAR_INT,
                    long.class,
                    Scalar.VAR_LONG,
                    Long.class,
                    Scalar.VAR_LONG,
                    double.class,
                    Scalar.DOUBLE,
                    Double.class,
                    Scalar.DOUBLE,
                    String.class,
                    Scalar.STRING,
                    ByteSlice.class,
                    Scalar.BYTES);

    private static final ClassValue<ComponentCodec<?>> DERIVED =
            new ClassValue<>() {
                @Override
                protected ComponentCodec<?> computeValue(Class<?> type) {
                    return derive(type);
                }
            };

    private Derivation() {}

    static ComponentCodec<?> of(Class<?> type) {
        Scalar scalar = SCALARS.get(type);
        return scalar != null ? scalar : DERIVED.get(type);
    }

    static ComponentCodec<?> of(RecordComponent component) {
        AnnotatedType type = component.getAnnotatedType();
        Added added = component.getAnnotation(Added.class);
        if (added == null) {
            return of(type);
        }
        if (component.getType() == boolean.class) {
            return new Containers.Appended<>(added.value(), Codecs.NOTHING, false);
        }
        Check.that(type.isAnnotationPresent(Nullable.class), "the added %s is nullable", component);
        return new Containers.Appended<>(added.value(), ofPresent(type), null);
    }

    private static ComponentCodec<?> of(AnnotatedType type) {
        ComponentCodec<?> present = ofPresent(type);
        return type.isAnnotationPresent(Nullable.class)
                ? new Containers.NullOr<>(present)
                : present;
    }

    private static ComponentCodec<?> ofPresent(AnnotatedType type) {
        if (!(type.getType() instanceof Class<?> plain)) {
            return ofCollection(type);
        }
        ComponentCodec<?> codec = of(plain);
        if (type.isAnnotationPresent(OneByte.class)) {
            Check.that(codec == Scalar.VAR_INT, "%s is an int", type);
            return Scalar.BYTE;
        }
        if (type.isAnnotationPresent(Fixed.class)) {
            Check.that(
                    codec == Scalar.VAR_INT || codec == Scalar.VAR_LONG, "%s is an integer", type);
            return codec == Scalar.VAR_INT ? Scalar.INT : Scalar.LONG;
        }
        return codec;
    }

    private static ComponentCodec<?> ofCollection(AnnotatedType type) {
        if (type instanceof AnnotatedParameterizedType generic) {
            Class<?> raw = (Class<?>) ((ParameterizedType) type.getType()).getRawType();
            AnnotatedType[] arguments = generic.getAnnotatedActualTypeArguments();
            if (raw == List.class) {
                return new Containers.ListOf<>(of(arguments[0]));
            }
            if (raw == Map.class || raw == SortedMap.class || raw == NavigableMap.class) {
                return new Containers.MapOf<>(of(arguments[0]), of(arguments[1]), raw != Map.class);
            }
        }
        throw Check.unreachable("no codec can be derived for " + type);
    }

    private static ComponentCodec<?> derive(Class<?> type) {
        if (type.isAnnotationPresent(OwnCodec.class)) {
            return ownCodec(type);
        }
        if (type.isEnum()) {
            FirstCode annotation = type.getAnnotation(FirstCode.class);
            int first = annotation == null ? 0 : annotation.value();
            List<?> constants = List.of(type.getEnumConstants());
            Check.that(first + constants.size() <= 256, "the codes of %s fit a byte", type);
            return new Containers.EnumOf(type, constants, first);
        }
        Check.that(type.isRecord() || type.isInterface(), "no codec can be derived for %s", type);
        return type.isRecord() ? Codecs.record(type) : Codecs.tagged(type);
    }

    private static ComponentCodec<?> ownCodec(Class<?> type) {
        try {
            Field field = type.getDeclaredField("CODEC");
            field.setAccessible(true);
            return (ComponentCodec<?>)
                    Check.present(field.get(null), "CODEC is initialized before its use");
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(type + " has no static field CODEC", e);
        }
    }
}
