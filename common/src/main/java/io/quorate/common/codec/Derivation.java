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

    private static final ClassValue<Codec<?>> DERIVED =
            new ClassValue<>() {
                @Override
                protected Codec<?> computeValue(Class<?> type) {
                    return derive(type);
                }
            };

    private Derivation() {}

    static Codec<?> of(Class<?> type) {
        Scalar scalar = SCALARS.get(type);
        return scalar != null ? scalar : DERIVED.get(type);
    }

    static ComponentCodec<?> of(RecordComponent component) {
        AnnotatedType type = component.getAnnotatedType();
        Added added = component.getAnnotation(Added.class);
        if (added == null) {
            return isNullable(type)
                    ? new Containers.NullOr<>(ofPresent(type))
                    : new Containers.NotNull<>(ofPresent(type));
        }
        if (component.getType() == boolean.class) {
            return new Containers.Appended<>(added.value(), Codecs.NOTHING, false);
        }
        Check.that(isNullable(type), "the added %s is nullable", component);
        return new Containers.Appended<>(added.value(), ofPresent(type), null);
    }

    private static boolean isNullable(AnnotatedType type) {
        return type.isAnnotationPresent(Nullable.class);
    }

    private static Codec<?> ofPresent(AnnotatedType type) {
        if (!(type.getType() instanceof Class<?> plain)) {
            return ofCollection(type);
        }
        Codec<?> codec = of(plain);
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

    private static Codec<?> ofCollection(AnnotatedType type) {
        if (type instanceof AnnotatedParameterizedType generic) {
            Class<?> raw = (Class<?>) ((ParameterizedType) type.getType()).getRawType();
            AnnotatedType[] arguments = generic.getAnnotatedActualTypeArguments();
            if (raw == List.class) {
                Codec<?> element = ofPresent(arguments[0]);
                return isNullable(arguments[0])
                        ? new Containers.NullableListOf<>(new Containers.NullOr<>(element))
                        : new Containers.ListOf<>(element);
            }
            if (raw == Map.class || raw == SortedMap.class || raw == NavigableMap.class) {
                Check.that(
                        !isNullable(arguments[0]) && !isNullable(arguments[1]),
                        "%s holds no null",
                        type);
                return new Containers.MapOf<>(
                        ofPresent(arguments[0]), ofPresent(arguments[1]), raw != Map.class);
            }
        }
        throw Check.unreachable("no codec can be derived for " + type);
    }

    private static Codec<?> derive(Class<?> type) {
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

    private static Codec<?> ownCodec(Class<?> type) {
        try {
            Field field = type.getDeclaredField("CODEC");
            field.setAccessible(true);
            return (Codec<?>) Check.present(field.get(null), "CODEC is initialized before its use");
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(type + " has no static field CODEC", e);
        }
    }
}
