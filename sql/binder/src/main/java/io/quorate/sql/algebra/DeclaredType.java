package io.quorate.sql.algebra;

import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.catalog.part.RelationColumn;
import io.quorate.sql.function.collation.CollationFunction;
import io.quorate.sql.type.RowTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.Derivation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What SQL knows of a value's type beyond its `SqlType`, in which a domain is its base type and all anonymous
/// records are alike. It passes through subqueries and views while binding, and has no effect on execution.
///
/// @param domain its oid, or that of its array type; 0 for none
/// @param fields of an anonymous record, or of the elements of an array of them; empty if they are not known
/// @param hidesLocale whether fields that are not known may have an ICU collation, so that the value cannot be ordered
public record DeclaredType(
        long domain, List<OutputColumn> fields, Derivation collation, boolean hidesLocale) {
    public static final DeclaredType PLAIN = new DeclaredType(0, List.of(), Derivation.DEFAULT);

    /// Of an anonymous record, or an array of them, that [#hidesLocale].
    public static final DeclaredType OPAQUE =
            new DeclaredType(0, List.of(), Derivation.DEFAULT, true);

    /// As [#OPAQUE], of a record that dynamic SQL makes in a database whose columns and types have no
    /// locale. Its fields count as having none either.
    public static final DeclaredType DYNAMIC =
            new DeclaredType(
                    0,
                    List.of(),
                    new Derivation(Derivation.Strength.UNDETERMINED, null, null),
                    true);

    public DeclaredType(long domain, List<OutputColumn> fields, Derivation collation) {
        this(domain, fields, collation, false);
    }

    /// Whether it is `record` or `record[]`, and does not tell the fields.
    public static boolean isAnonymous(SqlType type) {
        SqlType scalar = Objects.requireNonNullElse(type.element(), type);
        return scalar.kind() == TypeKind.RECORD && RowTypes.fieldsOf(scalar) == null;
    }

    /// Without the domain and the fields, for a value of this type.
    public DeclaredType withoutStructure(SqlType type, Schema schema) {
        return isAnonymous(type) && hasLocale(type, schema)
                ? OPAQUE
                : PLAIN.withCollation(collation);
    }

    /// After a value was converted, which may turn the row of a named type into an anonymous record.
    public DeclaredType converted(SqlType from, SqlType to, Schema schema) {
        if (!isAnonymous(to) || isAnonymous(from) || !hasLocale(from, schema)) {
            return this;
        }
        return to.isArray() ? OPAQUE : ofRecord(fieldsOf(from, schema));
    }

    /// Of a column, variable or value of a domain.
    ///
    /// @param collation null for the default
    public static DeclaredType of(long domain, @Nullable Collation collation) {
        return domain == 0 && collation == null
                ? PLAIN
                : new DeclaredType(domain, List.of(), Derivation.implicit(collation));
    }

    /// Of a value of a [declared type][DeclaredDomains], with its collation.
    public static DeclaredType ofDomain(long domain, Schema schema) {
        return of(domain, DeclaredDomains.collationOf(domain, schema));
    }

    public static DeclaredType of(RelationColumn column) {
        return of(column.domain(), column.collation());
    }

    /// In a database with a locale, the strings of the catalogs and the type `name` have the collation `"C"`.
    public static DeclaredType of(RelationColumn column, Schema schema) {
        DeclaredType own = of(column);
        return column instanceof SystemView.SystemColumn
                        && Collation.appliesTo(column.type())
                        && schema.hasLocaleRules()
                ? of(column.domain(), Collation.C)
                : own.ofType(column.type(), schema);
    }

    /// With `"C"` in place of the default for the type `name`, where that makes a difference.
    public DeclaredType ofType(SqlType type, Schema schema) {
        return CollationFunction.scalar(type).kind() == TypeKind.NAME
                        && collation.equals(Derivation.DEFAULT)
                        && schema.hasLocaleRules()
                ? withCollation(Derivation.implicit(Collation.C))
                : this;
    }

    public static DeclaredType ofRecord(List<OutputColumn> fields) {
        return new DeclaredType(0, List.copyOf(fields), Derivation.DEFAULT);
    }

    public DeclaredType withDomain(long newDomain) {
        return new DeclaredType(newDomain, fields, collation, hidesLocale);
    }

    public DeclaredType withCollation(Derivation derivation) {
        return derivation.equals(collation)
                ? this
                : new DeclaredType(domain, fields, derivation, hidesLocale);
    }

    /// Of a reference to a column that has such a value.
    public DeclaredType ofColumn() {
        return withCollation(collation.ofColumn());
    }

    /// Whether it or one of its fields has more than the default.
    public boolean hasCollations() {
        boolean found = hidesLocale || collation.strength() != Derivation.Strength.DEFAULT;
        for (int i = 0; !found && i < fields.size(); i++) {
            found = fields.get(i).declared().hasCollations();
        }
        return found;
    }

    /// The fields of a value of this type; empty if it has none, or they are not known. Those of a named type
    /// have the domains and collations of its columns or attributes.
    public List<OutputColumn> fieldsOf(SqlType type, Schema schema) {
        List<RowTypes.Field> known = RowTypes.fieldsOf(type);
        if (known == null) {
            return fields;
        }
        if (type.sameTypeAs(SqlType.RECORD) && fields.size() == known.size()) {
            return fields;
        }
        Relation relation = schema.relation(type.oid());
        relation = relation != null ? relation : schema.systemView(type.oid());
        Map<String, RelationColumn> columns = new HashMap<>();
        if (relation != null) {
            relation.columns().forEach(column -> columns.put(column.name(), column));
        }
        List<DeclaredDomains.Part> parts = DeclaredDomains.partsOf(type, 0, schema);
        TypeDescriptor named = parts.isEmpty() ? null : schema.type(type.oid());
        List<OutputColumn> all = new ArrayList<>();
        for (RowTypes.Field field : known) {
            RelationColumn column = columns.get(field.name());
            long ofField = parts.isEmpty() ? 0 : parts.get(all.size()).declared();
            DeclaredType ofAttribute =
                    named instanceof TypeDescriptor.CompositeType composite
                            ? of(
                                    ofField,
                                    composite.collationOf(
                                            type.fields().get(all.size()).number(), schema))
                            : ofDomain(ofField, schema);
            all.add(
                    OutputColumn.computed(field.name(), field.type())
                            .withDeclared(column == null ? ofAttribute : of(column, schema)));
        }
        return all;
    }

    /// Whether a value of this type, or a field at any depth, has an ICU collation or another order than its type.
    public boolean hasLocale(SqlType type, Schema schema) {
        return hidesLocale
                || collation.equals(Derivation.HIDDEN)
                || Collations.differInOrder(type, collation.result(), null, schema)
                || fieldsOf(Objects.requireNonNullElse(type.element(), type), schema).stream()
                        .anyMatch(field -> field.declared().hasLocale(field.type(), schema));
    }

    /// Whether a value of this type, or a known field at any depth, has a nondeterministic collation.
    public boolean isNondeterministic(SqlType type, Schema schema) {
        return Collation.equalityOf(collation.collation()) != null
                || Collation.equalityOf(collation.rival()) != null
                || fieldsOf(Objects.requireNonNullElse(type.element(), type), schema).stream()
                        .anyMatch(
                                field -> field.declared().isNondeterministic(field.type(), schema));
    }

    /// Of the result of UNION, CASE and the like: what all inputs agree on, with the collation that they derive.
    public static DeclaredType common(List<DeclaredType> inputs, Schema schema) {
        DeclaredType first = inputs.getFirst();
        if (inputs.stream().allMatch(first::equals)) {
            return first;
        }
        Derivation derived =
                inputs.stream()
                        .map(DeclaredType::collation)
                        .reduce(
                                Derivation.DEFAULT,
                                (all, each) -> Collations.combine(all, each, schema));
        DeclaredType bare = first.withoutCollations();
        boolean areAlike =
                inputs.stream().map(DeclaredType::withoutCollations).allMatch(bare::equals);
        boolean hasFieldLocale =
                inputs.stream()
                        .anyMatch(each ->
                                each.withCollation(Derivation.DEFAULT)
                                        .hasLocale(SqlType.RECORD, schema));
        if (!areAlike && !hasFieldLocale) {
            return PLAIN.withCollation(derived);
        }
        // Records meet by the position of their fields, whatever these are called.
        if (inputs.stream()
                .anyMatch(each ->
                        each.hidesLocale || !each.fieldTypes().equals(first.fieldTypes()))) {
            return OPAQUE;
        }
        List<OutputColumn> merged = new ArrayList<>();
        for (OutputColumn field : first.fields) {
            List<DeclaredType> ofField =
                    inputs.stream().map(each -> each.fields.get(merged.size()).declared()).toList();
            merged.add(field.withDeclared(common(ofField, schema)));
        }
        return new DeclaredType(first.domain, List.copyOf(merged), derived);
    }

    private List<Integer> fieldTypes() {
        return fields.stream().map(field -> field.type().oid()).toList();
    }

    private DeclaredType withoutCollations() {
        return new DeclaredType(
                domain,
                fields.stream()
                        .map(field -> field.withDeclared(field.declared().withoutCollations()))
                        .toList(),
                Derivation.DEFAULT);
    }
}
