package io.quorate.tests.tidy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.metrics.Latency;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Seeded values of message types. A value depends on the names of components, cases and constants, not on their order.
final class SampleValues {

    private static final int ATTEMPTS_MAX = 1_000;

    private SampleValues() {}

    static @Nullable Object of(AnnotatedType type, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        if (type.isAnnotationPresent(Nullable.class) && random.nextInt(3) == 0) {
            return null;
        }
        if (!(type instanceof AnnotatedParameterizedType generic)) {
            return of((Class<?>) type.getType(), random.nextLong());
        }
        Class<?> raw = (Class<?>) ((ParameterizedType) type.getType()).getRawType();
        AnnotatedType[] arguments = generic.getAnnotatedActualTypeArguments();
        List<Object> elements =
                random.longs(random.nextInt(4)).mapToObj(each -> of(arguments[0], each)).toList();
        if (raw == List.class) {
            return elements;
        }
        if (raw == Optional.class) {
            return elements.stream().findFirst();
        }
        Map<Object, Object> map = raw == Map.class ? new LinkedHashMap<>() : new TreeMap<>();
        // One entry at most, because a record may copy its map into one without a fixed order.
        elements.stream()
                .limit(1)
                .forEach(key -> map.put(key, of(arguments[1], random.nextLong())));
        return map;
    }

    static Object of(Class<?> type, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        if (type.isEnum()) {
            return pick(type.getEnumConstants(), each -> ((Enum<?>) each).name(), random);
        }
        if (type.isSealed()) {
            return of(
                    pick(type.getPermittedSubclasses(), Class::getSimpleName, random),
                    random.nextLong());
        }
        if (type.isRecord()) {
            return record(type, random);
        }
        return switch (type.getSimpleName()) {
            case "boolean", "Boolean" -> random.nextBoolean();
            case "int", "Integer" ->
                    random.nextInt(8) == 0 ? Integer.MAX_VALUE : random.nextInt(300);
            case "long", "Long" ->
                    random.nextInt(4) == 0
                            ? random.nextLong(-1, 2)
                            : random.nextLong() >>> random.nextInt(3, 64);
            case "double", "Double" -> random.nextDouble();
            case "long[]" -> random.longs(Latency.BUCKETS, 0, 300).toArray();
            case "String" -> "é" + random.nextInt(100);
            case "ByteSlice" -> ByteSlice.utf8("k" + random.nextInt(100));
            default -> throw new AssertionError("no sample of " + type);
        };
    }

    private static <T> T pick(T[] all, Function<T, String> name, SplittableRandom random) {
        return Arrays.stream(all)
                .sorted(Comparator.comparing(name))
                .toList()
                .get(random.nextInt(all.length));
    }

    /// Draws components until the constructor accepts them.
    private static Object record(Class<?> type, SplittableRandom random) {
        RecordComponent[] components = type.getRecordComponents();
        for (int attempt = 1; ; attempt++) {
            long seed = random.nextLong();
            try {
                Constructor<?> constructor =
                        type.getDeclaredConstructor(
                                Arrays.stream(components)
                                        .map(RecordComponent::getType)
                                        .toArray(Class<?>[]::new));
                constructor.setAccessible(true);
                return constructor.newInstance(
                        Arrays.stream(components)
                                .map(each ->
                                        of(
                                                each.getAnnotatedType(),
                                                seed + each.getName().hashCode()))
                                .toArray());
            } catch (ReflectiveOperationException refused) {
                if (attempt == ATTEMPTS_MAX) {
                    throw new IllegalStateException("no sample of " + type, refused);
                }
            }
        }
    }
}
