package io.quorate.sql.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.type.SqlType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Fills every component of a descriptor by reflection, so that one which `renumbered` forgets keeps its old value.
class RenumberingTest {
    private static final long OLD = 20_000;
    private static final long NEW = 30_000;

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

    private static final IdMap IDS =
            new IdMap() {
                @Override
                public long id(long old) {
                    return old == OLD ? NEW : old;
                }

                @Override
                public String expression(String sql) {
                    return sql.replace("expression " + OLD, "expression " + NEW);
                }

                @Override
                public String statement(String sql) {
                    return sql.replace("statement " + OLD, "statement " + NEW);
                }
            };

    @Test
    void everyIdOfADescriptorIsReplacedAndNothingElse() throws ReflectiveOperationException {
        for (Class<?> type :
                List.of(
                        TableDescriptor.class,
                        ViewDescriptor.class,
                        SequenceDescriptor.class,
                        TypeDescriptor.class,
                        RoutineDescriptor.class,
                        Publication.class,
                        TextSearchDescriptor.class)) {
            for (int variant = 0; variant < 4; variant++) {
                CatalogObject old =
                        (CatalogObject) new Sample(OLD, variant).of(type, "", List.of());
                assertThat(old.renumbered(IDS))
                        .isEqualTo(new Sample(NEW, variant).of(type, "", List.of()));
            }
        }
    }

    /// @param variant chooses among the cases of sealed types
    private record Sample(long id, int variant) {
        Object of(Type type, String name, List<Class<?>> outer)
                throws ReflectiveOperationException {
            if (type instanceof ParameterizedType list) {
                return List.of(of(list.getActualTypeArguments()[0], name, outer));
            }
            Class<?> plain = (Class<?>) type;
            if (plain.isEnum()) {
                return plain.getEnumConstants()[0];
            }
            if (plain.isSealed()) {
                Class<?>[] cases = plain.getPermittedSubclasses();
                return of(cases[variant % cases.length], name, outer);
            }
            return switch (plain.getSimpleName()) {
                case "long", "Long" -> OTHER_NUMBERS.contains(name) ? OLD : id;
                case "int", "Integer" -> 1;
                case "float" -> 1f;
                case "char" -> 'u';
                case "boolean" -> true;
                case "String" ->
                        name.equals("sql")
                                ? "statement " + id
                                : name.endsWith("Sql") || name.equals("keys")
                                        ? "expression " + id
                                        : name;
                case "SqlType" -> sqlType(outer.getLast());
                case "ByteSlice", "IcuLocale", "TableStatistics" -> null;
                default -> Collections.frequency(outer, plain) > 1 ? null : filled(plain, outer);
            };
        }

        private SqlType sqlType(Class<?> holder) {
            if (holder == SequenceDescriptor.class
                    || holder == TypeDescriptor.ExtensionType.class) {
                return SqlType.INT8;
            }
            SqlType labels = SqlType.arrayOf(SqlType.enumOf((int) id, "e", (int) id));
            return SqlType.compositeOf(
                    (int) id, "c", (int) id, List.of(new SqlType.Field(1, "f", labels)));
        }

        private Object filled(Class<?> type, List<Class<?>> outer)
                throws ReflectiveOperationException {
            List<Class<?>> path = new ArrayList<>(outer);
            path.add(type);
            List<Class<?>> types = new ArrayList<>();
            List<Object> values = new ArrayList<>();
            for (RecordComponent component : type.getRecordComponents()) {
                types.add(component.getType());
                values.add(of(component.getGenericType(), component.getName(), path));
            }
            return type.getConstructor(types.toArray(Class<?>[]::new))
                    .newInstance(values.toArray());
        }
    }
}
