package io.quorate.sql.catalog.dependency;

import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.OperatorDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TextSearchDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The parts of some objects' definitions that results depend on. A stored result is outdated
/// between two schemas if the fingerprints of its [DependencyClosure] differ.
public final class DefinitionFingerprint {
    private static final long NAME_PART = -1;

    private final Schema schema;
    private final IdMap ids;
    private final Map<Key, Object> values = new HashMap<>();

    /// A kind of difference between two definitions.
    public enum Aspect {
        /// The database's version of built-in values, or its character classes.
        RULES,
        /// The order or the character classes of a field.
        COLLATION,
        /// The number or the types of a composite or row type's fields.
        ATTRIBUTES,
        /// The name of a field or the label of an enum, which only routines can see.
        NAMES,
        /// What a routine, operator, cast, domain, view or text search configuration computes, or
        /// which objects a quoted name leads to.
        CODE
    }

    /// @param part the number of a field, the order of a label, [#NAME_PART], or 0
    private record Key(Aspect aspect, long oid, long part) {}

    private DefinitionFingerprint(Schema schema, IdMap ids) {
        this.schema = schema;
        this.ids = ids;
    }

    /// @param ids gives the ids that the objects have in the schema to compare with
    public static DefinitionFingerprint of(DependencyClosure closure, IdMap ids) {
        Schema schema = closure.schema();
        DefinitionFingerprint print = new DefinitionFingerprint(schema, ids);
        print.put(Aspect.RULES, 0, 0, rulesOf(schema));
        boolean hasRoutine = closure.hasRoutine();
        for (DependencyClosure.Member member : closure.members()) {
            CatalogObject object = closure.object(member);
            print.add(object, member, hasRoutine, closure.inspectsTypes());
            if (closure.isFoundByName(object)) {
                print.put(Aspect.CODE, object.oid(), NAME_PART, object.name());
            }
        }
        return print;
    }

    /// Returns how an object differs from its earlier self, apart from the objects that it uses.
    public static Set<Aspect> changesOf(
            CatalogObject old, Schema before, CatalogObject now, Schema after) {
        return ofObject(now, after).changesSince(ofObject(old, before));
    }

    /// Whether two schemas differ in [Aspect#RULES].
    public static boolean differInRules(Schema one, Schema other) {
        return !rulesOf(one).equals(rulesOf(other));
    }

    /// Returns the aspects in which a computation differs between two versions of one database.
    ///
    /// As in PostgreSQL, new code leaves a generated column alone, whose values are stored data.
    public static Set<Aspect> liveChanges(Computation computation, Schema before, Schema after) {
        return liveChanges(computation, before, after, true);
    }

    /// @param guesses whether an unqualified name in a quoted body may be in any schema
    public static Set<Aspect> liveChanges(
            Computation computation, Schema before, Schema after, boolean guesses) {
        DependencyClosure old = DependencyClosure.of(computation, before, guesses);
        DependencyClosure now = DependencyClosure.of(computation, after, guesses);
        Set<Aspect> changes = of(now, IdMap.SAME).changesSince(of(old, IdMap.SAME));
        if (computation.kind() == Computation.Kind.GENERATED_COLUMN) {
            changes.remove(Aspect.CODE);
        }
        return changes;
    }

    public Set<Aspect> changesSince(DefinitionFingerprint earlier) {
        Set<Aspect> changes = EnumSet.noneOf(Aspect.class);
        values.forEach((key, value) -> {
            Object old = earlier.values.get(key);
            // A new field or label has no earlier collation or name.
            boolean isOfPart = key.aspect() == Aspect.COLLATION || key.aspect() == Aspect.NAMES;
            if (old == null ? !isOfPart : !old.equals(value)) {
                changes.add(key.aspect());
            }
        });
        if (!values.keySet().containsAll(earlier.values.keySet())) {
            changes.add(Aspect.CODE);
        }
        return changes;
    }

    private static DefinitionFingerprint ofObject(CatalogObject object, Schema schema) {
        DefinitionFingerprint print = new DefinitionFingerprint(schema, IdMap.SAME);
        print.add(object, new DependencyClosure.Member(object.oid(), 0, false), true, true);
        // A view has its query only as a source of rows.
        print.add(object, new DependencyClosure.Member(object.oid(), 0, true), true, true);
        return print;
    }

    private static Object rulesOf(Schema schema) {
        return List.of(
                schema.database().valuesVersion(),
                Collations.codePointClasses(null, schema),
                schema.hasExactLocales());
    }

    private void add(
            CatalogObject object,
            DependencyClosure.Member member,
            boolean hasRoutine,
            boolean inspectsTypes) {
        addFields(RowField.of(object, schema), member, hasRoutine && !member.isRead());
        if (hasRoutine && object instanceof TypeDescriptor.EnumType type) {
            type.labels().forEach(each -> put(Aspect.NAMES, type.oid(), each.order(), each.text()));
        }
        List<?> code = codeOf(object, member, inspectsTypes);
        if (!code.isEmpty()) {
            put(Aspect.CODE, object.oid(), 0, code);
        }
    }

    private void addFields(
            List<RowField> fields, DependencyClosure.Member member, boolean hasNames) {
        List<Object> types = new ArrayList<>();
        for (RowField field : fields) {
            if (member.field() != 0 && member.field() != field.number()) {
                continue;
            }
            SqlType type = field.type();
            types.add(List.of(field.number(), ids.id(type.oid()), type.typmod()));
            if (Collation.appliesTo(type)) {
                put(
                        Aspect.COLLATION,
                        member.oid(),
                        field.number(),
                        Arrays.asList(
                                Collation.localeOf(
                                        Collations.effective(type, field.collation(), schema)),
                                Collations.columnClasses(type, field.collation(), schema)));
            }
            if (hasNames && member.field() == 0) {
                put(Aspect.NAMES, member.oid(), field.number(), field.name());
            }
        }
        if (!types.isEmpty()) {
            put(Aspect.ATTRIBUTES, member.oid(), member.field(), types);
        }
    }

    /// Returns an object's part of [Aspect#CODE]. A new kind of object has to state that here.
    private List<?> codeOf(
            CatalogObject object, DependencyClosure.Member member, boolean inspectsTypes) {
        return switch (object.catalogKind()) {
            case ROUTINE -> codeOf(((RoutineDescriptor) object).renumbered(ids));
            case OPERATOR -> List.of(ids.id(((OperatorDescriptor) object).function()));
            case CAST, COLLATION -> List.of(unnamed(object.renumbered(ids)));
            case TEXT_SEARCH_CONFIGURATION -> List.of(((TextSearchDescriptor) object).mappings());
            case VIEW ->
                    member.isRead()
                            ? List.of(((ViewDescriptor) object).query().renumbered(ids).sql())
                            : List.of();
            // A routine can list an enum's labels, and catch the error of a domain's check.
            case TYPE -> inspectsTypes ? valuesOf((TypeDescriptor) object) : List.of();
            case TABLE,
                    SEQUENCE,
                    EXTENSION,
                    SCHEMA,
                    DATABASE,
                    ROLE,
                    PUBLICATION,
                    SUBSCRIPTION,
                    EXTENSION_PACKAGE ->
                    List.of();
        };
    }

    private static List<?> codeOf(RoutineDescriptor routine) {
        RoutineDescriptor.Attributes attributes = routine.attributes();
        return List.of(
                routine.body(),
                routine.parameters(),
                routine.typeOid(),
                attributes.isStrict(),
                attributes.isSecurityDefiner(),
                attributes.settings());
    }

    private List<?> valuesOf(TypeDescriptor type) {
        return switch (type) {
            case TypeDescriptor.EnumType each ->
                    each.labels().stream().map(TypeDescriptor.Label::order).toList();
            case TypeDescriptor.DomainType domain ->
                    List.of(
                            ids.id(domain.type().oid()),
                            domain.type().typmod(),
                            domain.notNull(),
                            domain.checks().stream()
                                    .map(check -> ids.expression(check.expressionSql()))
                                    .toList());
            case TypeDescriptor.CompositeType _,
                    TypeDescriptor.RangeType _,
                    TypeDescriptor.MultirangeType _,
                    TypeDescriptor.ExtensionType _ ->
                    List.of();
        };
    }

    private static CatalogObject unnamed(CatalogObject object) {
        return object instanceof CatalogObject.InSchema named ? named.withName("", "") : object;
    }

    private void put(Aspect aspect, long oid, long part, Object value) {
        values.put(new Key(aspect, ids.id(oid), part), value);
    }
}
