package io.quorate.sql.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A copy of a database would keep an id of its template in any component that [Renumbering] does not know.
class RenumberingTest {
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
                    "classOid",
                    "owner",
                    "grantee",
                    "grantor",
                    "role",
                    "roles",
                    "database");

    @Test
    void everyLongOfADescriptorIsClassified() {
        Set<String> names = new TreeSet<>();
        collect(SchemaObjects.class, names, new HashSet<>());
        CatalogKind.ALL.forEach(kind -> collect(kind.descriptor(), names, new HashSet<>()));
        assertThat(names).contains("oid", "referencedTable", "counter", "index");
        names.removeAll(Renumbering.IDS);
        assertThat(names)
                .as("add each to Renumbering.IDS or to OTHER_NUMBERS")
                .isSubsetOf(OTHER_NUMBERS);
    }

    private static void collect(Type type, Set<String> names, Set<Type> seen) {
        if (type instanceof ParameterizedType generic) {
            Stream.of(generic.getActualTypeArguments()).forEach(each -> collect(each, names, seen));
        } else if (type instanceof Class<?> plain
                && plain.getPackage() == Renumbering.class.getPackage()
                && plain != SchemaIndex.class
                && seen.add(plain)) {
            if (plain.isSealed()) {
                Stream.of(plain.getPermittedSubclasses())
                        .forEach(each -> collect(each, names, seen));
            }
            for (RecordComponent component :
                    plain.isRecord() ? plain.getRecordComponents() : new RecordComponent[0]) {
                if (component.getType() == long.class) {
                    names.add(component.getName());
                }
                collect(component.getGenericType(), names, seen);
            }
        }
    }
}
