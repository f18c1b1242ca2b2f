package io.quorate.sql.algebra;

import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TypeDescriptor.DomainType;
import io.quorate.sql.function.Signature;
import io.quorate.sql.type.SqlType;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// The domains that the polymorphic types of a routine stand for in one call. A family of types has one if all its typed
/// arguments agree on it. Domains are given as [declared oids][DeclaredDomains].
public final class PolymorphicDomains {
    private final Schema schema;
    private final Map<Family, Long> domains = new EnumMap<>(Family.class);

    private enum Family {
        ELEMENT,
        COMPATIBLE
    }

    public PolymorphicDomains(Schema schema) {
        this.schema = schema;
    }

    /// For a user's routine, as its call was resolved.
    public static PolymorphicDomains of(
            RoutineDescriptor routine, Signature signature, Schema schema) {
        PolymorphicDomains found = new PolymorphicDomains(schema);
        for (int i = 0; i < signature.domains().size(); i++) {
            found.add(
                    RoutineTypes.of(routine.inputTypes().get(i), schema),
                    signature.domains().get(i));
        }
        return found;
    }

    /// Notes an argument that is not an untyped literal.
    public void add(SqlType parameter, long argument) {
        if (parameter.isPolymorphic()) {
            long domain =
                    switch (parameter.name()) {
                        case "anyelement",
                                "anynonarray",
                                "anycompatible",
                                "anycompatiblenonarray" ->
                                argument;
                        default -> isArray(parameter) ? elementOf(argument, schema) : 0;
                    };
            domains.merge(
                    familyOf(parameter), domain, (one, other) -> one.equals(other) ? one : 0L);
        }
    }

    /// What a polymorphic type stands for; 0 for other types.
    public long of(SqlType type) {
        long domain = type.isPolymorphic() ? domains.getOrDefault(familyOf(type), 0L) : 0;
        return isArray(type) ? arrayOf(domain, schema) : domain;
    }

    /// For the type of a parameter or result of a user's routine, which may also name a domain itself.
    public long ofDeclared(long typeOid) {
        long own = DeclaredDomains.oidOf(typeOid, schema);
        return own != 0 || domains.isEmpty() ? own : of(RoutineTypes.of(typeOid, schema));
    }

    /// The domain of the elements of an array, which may itself be of a domain.
    public static long elementOf(long array, Schema schema) {
        List<DomainType> chain = DeclaredDomains.ofWhole(array, schema);
        return DeclaredDomains.oidOf(
                DeclaredDomains.ofElements(
                        chain.isEmpty() ? array : chain.getFirst().domain(), schema),
                false);
    }

    /// The type of an array of such values. Values that are arrays become a further dimension.
    public static long arrayOf(long value, Schema schema) {
        if (value == 0) {
            return 0;
        }
        DomainType own = schema.domain(value);
        return DeclaredDomains.oidOf(
                own != null && !own.type().isArray()
                        ? own
                        : schema.domain(elementOf(value, schema)),
                true);
    }

    private static Family familyOf(SqlType type) {
        return type.name().startsWith("anycompatible") ? Family.COMPATIBLE : Family.ELEMENT;
    }

    private static boolean isArray(SqlType type) {
        return type.name().equals("anyarray") || type.name().equals("anycompatiblearray");
    }
}
