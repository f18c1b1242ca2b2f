package io.quorate.sql.algebra;

import java.util.List;

/// What SQL knows of a value's type beyond its `SqlType`, in which a domain is its base type and all anonymous
/// records are alike. It passes through subqueries and views while binding, and has no effect on execution.
///
/// @param domain its oid; 0 for none
/// @param fields of an anonymous record; empty if they are not known
public record DeclaredType(long domain, List<OutputColumn> fields) {
    public static final DeclaredType PLAIN = new DeclaredType(0, List.of());

    public static DeclaredType ofDomain(long oid) {
        return oid == 0 ? PLAIN : new DeclaredType(oid, List.of());
    }

    public static DeclaredType ofRecord(List<OutputColumn> fields) {
        return new DeclaredType(0, List.copyOf(fields));
    }

    /// Of the result of UNION, CASE and the like: what all inputs agree on.
    public static DeclaredType common(List<DeclaredType> inputs) {
        DeclaredType first = inputs.getFirst();
        return inputs.stream().allMatch(first::equals) ? first : PLAIN;
    }
}
