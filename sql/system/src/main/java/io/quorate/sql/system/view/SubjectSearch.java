package io.quorate.sql.system.view;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.InformationDomains;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.listing.NameSearch;
import io.quorate.sql.pattern.NamePattern;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.Types;
import java.util.Collection;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Finds the objects that can have a row with some values of a key, through the schema's own indexes. It may find more, but never
/// fewer. Its methods return false where the indexes cannot tell, and the scan then reads the whole view.
final class SubjectSearch {
    /// If more objects match one name, filtering the cached view is likely to cost less than computing their rows.
    private static final int NAMESAKES_MAX = 64;

    /// The name that information_schema gives a NOT NULL constraint. It has the oid of the table.
    private static final Pattern NOT_NULL_NAME = Pattern.compile("\\d+_(\\d{1,18})_\\d+_not_null");

    private final Schema schema;
    private final @Nullable String namespace;
    private final SortedSet<Long> oids = new TreeSet<>();

    private SubjectSearch(Schema schema, @Nullable String namespace) {
        this.schema = schema;
        this.namespace = namespace;
    }

    /// Null if any object may have such a row.
    static @Nullable Subjects find(
            Schema schema, ViewKeys.Meaning meaning, SystemView.Search search) {
        SubjectSearch found = new SubjectSearch(schema, search.schema());
        for (Object value : search.values()) {
            Cancellation.step();
            if (!found.add(meaning, value)) {
                return null;
            }
        }
        return Subjects.of(schema, found.oids);
    }

    private boolean add(ViewKeys.Meaning meaning, Object value) {
        return switch (meaning) {
            case OID, STORED_OID -> addHolder((Long) value);
            case OID_OR_ZERO -> (Long) value != 0 && addHolder((Long) value);
            case REFERENCED_OID -> (Long) value != 0 && addReferrers((Long) value);
            case NAME -> addRelations(patternOf(value));
            case REFERENCED_NAME ->
                    addNamed(
                            patternOf(value), NameSearch::addRelationsAndTypes, this::addReferrers);
            case CONSTRAINT_NAME -> value instanceof String name && addConstraints(name);
            case SCHEMA_NAME -> addSchemas(patternOf(value));
            case TYPE_NAME -> addTypes(patternOf(value));
            case TYPE_CLASS -> (value.equals("d") || value.equals("e")) && addDomainsAndEnums();
        };
    }

    private static NamePattern patternOf(Object value) {
        return value instanceof NamePattern pattern ? pattern : NamePattern.exactly((String) value);
    }

    private boolean addHolder(long oid) {
        oids.add(oid);
        // Every index over hidden row ids has the oid 0, and no row.
        if (oid != 0 && schema.table(oid) == null) {
            CatalogObject holder = schema.typeOfElements(oid);
            holder = holder != null ? holder : schema.holderOf(oid);
            if (holder != null) {
                oids.add(holder.oid());
            }
        }
        return true;
    }

    private boolean addReferrers(long oid) {
        CatalogObject holder = schema.holderOf(oid);
        if (holder == null
                || !(holder instanceof Relation || holder instanceof SequenceDescriptor)) {
            return false;
        }
        oids.add(holder.oid());
        schema.referrersOf(holder).forEach(each -> oids.add(each.oid()));
        return true;
    }

    private boolean addRelations(NamePattern pattern) {
        addBuiltIn(pattern, schema.systemViews(), SystemView::name, SystemView::oid);
        return addNamed(pattern, NameSearch::addRelationsAndTypes, this::addHolder);
    }

    private boolean addConstraints(String name) {
        Matcher notNull = NOT_NULL_NAME.matcher(name);
        if (notNull.matches()) {
            oids.add(Long.parseLong(notNull.group(1)));
        }
        return addNamed(NamePattern.exactly(name), NameSearch::addConstraints, this::addHolder);
    }

    private boolean addSchemas(NamePattern pattern) {
        oids.add(Schema.PUBLIC_OID);
        addBuiltIn(pattern, Oids.SCHEMAS.entrySet(), Map.Entry::getKey, Map.Entry::getValue);
        return addNamed(pattern, NameSearch::addNamespaces, this::addHolder);
    }

    /// The names of array types begin with an underscore, and are not indexed.
    private boolean addTypes(NamePattern pattern) {
        addBuiltIn(pattern, Types.all(), SqlType::name, SqlType::oid);
        addBuiltIn(pattern, ExtensionTypes.ALL, SqlType::name, SqlType::oid);
        addBuiltIn(pattern, InformationDomains.ALL, TypeDescriptor::name, TypeDescriptor::oid);
        return !pattern.prefix().startsWith("_") && addRelations(pattern);
    }

    private boolean addDomainsAndEnums() {
        InformationDomains.ALL.forEach(each -> oids.add(each.oid()));
        oids.addAll(schema.objects().types().keySet());
        return true;
    }

    private <T> void addBuiltIn(
            NamePattern pattern,
            Collection<T> all,
            Function<T, String> nameOf,
            ToLongFunction<T> oidOf) {
        String prefix = pattern.prefix();
        for (T each : all) {
            if (nameOf.apply(each).startsWith(prefix)) {
                oids.add(oidOf.applyAsLong(each));
            }
        }
    }

    /// @param kinds searches the kinds of names that the column holds
    /// @param add takes the oid of each object that is found
    private boolean addNamed(
            NamePattern pattern, Predicate<NameSearch> kinds, Predicate<Long> add) {
        NameSearch search = new NameSearch(schema, pattern, namespace, NAMESAKES_MAX);
        return !pattern.prefix().isEmpty()
                && kinds.test(search)
                && search.found().stream().allMatch(add);
    }
}
