package io.quorate.sql.catalog;

import io.quorate.sql.type.SqlType;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Fills every component of a descriptor by reflection. Two generators with equal seeds differ only in their ids.
///
/// @param id the value of every id, also in types and bound SQL
record RandomDescriptors(long id, Random random) {
    /// A number that looks like an id, for the components that hold none.
    static final long NUMBER = 20_000;

    /// Long components that hold no id of an object in a database.
    private static final Set<String> OTHER_NUMBERS =
            Set.of(
                    "start",
                    "increment",
                    "minimum",
                    "maximum",
                    "cache",
                    "first",
                    "order",
                    "blockedIn",
                    "owner",
                    "roles",
                    "dictionaries");

    private static final int DEPTH_MAX = 5;
    private static final int ATTEMPTS_MAX = 1_000;

    <T> T next(Class<T> type) {
        return type.cast(ofClass(type, "", 0));
    }

    private Object of(AnnotatedType type, String name, int depth) {
        // Altered functions select another stored form, which has its own test.
        if (name.equals("altered")) {
            return List.of();
        }
        // So does a registered extension.
        if (name.equals("installation")) {
            return null;
        }
        if (type.isAnnotationPresent(Nullable.class)
                && (depth > DEPTH_MAX || random.nextInt(3) == 0)) {
            return null;
        }
        if (!(type instanceof AnnotatedParameterizedType generic)) {
            return ofClass((Class<?>) type.getType(), name, depth);
        }
        AnnotatedType[] arguments = generic.getAnnotatedActualTypeArguments();
        List<Object> elements =
                Stream.generate(() -> of(arguments[0], name, depth))
                        .limit(random.nextInt(3))
                        .toList();
        if (arguments.length == 2) {
            Map<Object, Object> map = new LinkedHashMap<>();
            elements.forEach(key -> map.put(key, of(arguments[1], name, depth)));
            return map;
        }
        return ((ParameterizedType) type.getType()).getRawType() == Set.class
                ? Set.copyOf(elements)
                : elements;
    }

    private Object ofClass(Class<?> type, String name, int depth) {
        if (type.isEnum()) {
            return choose(Stream.of(type.getEnumConstants()));
        }
        if (type.isSealed()) {
            return ofClass(
                    choose(
                            Stream.of(type.getPermittedSubclasses())
                                    .filter(each -> each != TypeDescriptor.ExtensionType.class)),
                    name,
                    depth);
        }
        return switch (type.getSimpleName()) {
            case "long", "Long" -> OTHER_NUMBERS.contains(name) ? NUMBER : id;
            case "int", "Integer" -> name.equals("nextColumnId") ? 300 : random.nextInt(250);
            case "float" -> random.nextFloat();
            case "char" -> 'u';
            case "boolean", "Boolean" -> random.nextBoolean();
            case "String" ->
                    name.equals("sql")
                            ? "statement " + id
                            : name.endsWith("Sql") || name.equals("keys")
                                    ? "expression " + id
                                    : name + random.nextInt(9);
            case "Extension" -> extension((DatabaseDescriptor.Extension) ofRecord(type, depth + 1));
            case "SqlType" -> sqlType();
            case "ByteSlice", "IcuLocale", "TableStatistics", "ScramVerifier" -> null;
            default -> ofRecord(type, depth + 1);
        };
    }

    /// Chooses by name, so that the order of declaration does not matter.
    private <T> T choose(Stream<T> choices) {
        List<T> all = choices.sorted(Comparator.comparing(Object::toString)).toList();
        return all.get(random.nextInt(all.size()));
    }

    /// Only an extension with a script has members.
    private DatabaseDescriptor.Extension extension(DatabaseDescriptor.Extension drawn) {
        return drawn.members().isEmpty()
                ? drawn
                : new DatabaseDescriptor.Extension(
                        id, "lo", id, drawn.members(), drawn.altered(), null);
    }

    private SqlType sqlType() {
        SqlType labels = SqlType.arrayOf(SqlType.enumOf((int) id, "e", (int) id));
        return SqlType.compositeOf(
                (int) id, "c", (int) id, List.of(new SqlType.Field(1, "f", labels)));
    }

    /// Draws components until the constructor accepts them.
    private Object ofRecord(Class<?> type, int depth) {
        List<RecordComponent> components = List.of(type.getRecordComponents());
        for (int attempt = 1; ; attempt++) {
            Object[] values =
                    components.stream()
                            .map(each -> of(each.getAnnotatedType(), each.getName(), depth))
                            .toArray();
            try {
                return type.getConstructor(
                                components.stream()
                                        .map(RecordComponent::getType)
                                        .toArray(Class<?>[]::new))
                        .newInstance(values);
            } catch (ReflectiveOperationException refused) {
                if (attempt == ATTEMPTS_MAX) {
                    throw new IllegalStateException("no valid " + type, refused);
                }
            }
        }
    }
}
