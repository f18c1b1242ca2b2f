package io.quorate.sql.catalog.part;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.catalog.copy.RecordCopy;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.IcuLocale;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// An index, the primary one (which holds the rows) included.
///
/// @param oid `pg_class.oid`
/// @param storage the first number of its keys: 0 for the oid of its table, else one that only what was
///     built together shares. Like PostgreSQL's relfilenode it changes when the table is rewritten.
/// @param keyId the second number of its keys, which tells apart what shares the first
/// @param columnIds the columns in order; empty for the primary index of a table without a primary
///     key, which is ordered by the hidden row id
/// @param predicateId the hidden column that is true for the rows that a partial index holds, 0 for all
/// @param unique whether there is at most one entry for the same values, at any time
/// @param includedIds columns that entries hold besides, without an order; the primary index holds all anyway
/// @param constraint the name of the UNIQUE, PRIMARY KEY or EXCLUDE constraint it serves, null for a plain
///     index
/// @param orders one for each of `columnIds`; always ascending in the primary index
public record IndexDescriptor(
        long oid,
        long storage,
        int keyId,
        String name,
        boolean unique,
        boolean primary,
        List<Integer> columnIds,
        @Nullable String constraint,
        int predicateId,
        Deferral deferral,
        List<Integer> includedIds,
        List<ColumnOrder> orders,
        State state,
        boolean nullsNotDistinct,
        List<IndexAttribute> attributes) {

    /// How far a concurrent build or drop has come. Adjacent states may be in use at the same time.
    public enum State {
        /// Writers remove entries and add none.
        DELETE_ONLY,
        /// Writers maintain it, while a backfill adds the entries of older rows.
        WRITE_ONLY,
        VALID,
        /// Complete and maintained, but no longer read.
        DROPPING
    }

    public IndexDescriptor(
            long oid,
            int keyId,
            String name,
            boolean unique,
            boolean primary,
            List<Integer> columnIds,
            @Nullable String constraint) {
        this(oid, 0, keyId, name, unique, primary, columnIds, constraint, 0);
    }

    public IndexDescriptor(
            long oid,
            long storage,
            int keyId,
            String name,
            boolean unique,
            boolean primary,
            List<Integer> columnIds,
            @Nullable String constraint,
            int predicateId) {
        this(
                oid,
                storage,
                keyId,
                name,
                unique,
                primary,
                columnIds,
                constraint,
                predicateId,
                Deferral.NOT_DEFERRABLE,
                List.of(),
                Collections.nCopies(columnIds.size(), ColumnOrder.ASCENDING),
                State.VALID,
                false,
                List.of());
    }

    public IndexDescriptor {
        columnIds = List.copyOf(columnIds);
        includedIds = List.copyOf(includedIds);
        orders = List.copyOf(orders);
        attributes = List.copyOf(attributes);
        Check.that(orders.size() == columnIds.size(), "each index column has an order");
    }

    /// Under another name, and so the constraint it serves.
    public IndexDescriptor withName(String newName) {
        return RecordCopy.of(this)
                .set(IndexDescriptor::name)
                .to(newName)
                .set(IndexDescriptor::constraint)
                .to(constraint == null ? null : newName)
                .build();
    }

    /// For entries that are yet to be written, and so with this node's version of ICU.
    public IndexDescriptor withStorage(long newStorage, int newKeyId) {
        return RecordCopy.of(isOutdated() ? with(IndexAttribute.IcuVersion.CURRENT) : this)
                .set(IndexDescriptor::storage)
                .to(newStorage)
                .set(IndexDescriptor::keyId)
                .to(newKeyId)
                .build();
    }

    /// Serving a constraint that can be checked later. Unless it holds the rows, such an index takes
    /// duplicates.
    public IndexDescriptor withDeferral(Deferral newDeferral) {
        return RecordCopy.of(this)
                .set(IndexDescriptor::unique)
                .to(unique && (primary || !newDeferral.isDeferrable()))
                .set(IndexDescriptor::deferral)
                .to(newDeferral)
                .build();
    }

    /// The index of a deferrable constraint as one that refuses duplicates.
    public IndexDescriptor asUnique() {
        return RecordCopy.of(withDeferral(Deferral.NOT_DEFERRABLE))
                .set(IndexDescriptor::unique)
                .to(true)
                .build();
    }

    public IndexDescriptor including(List<Integer> newIncludedIds) {
        return RecordCopy.of(this).set(IndexDescriptor::includedIds).to(newIncludedIds).build();
    }

    public IndexDescriptor withOrders(List<ColumnOrder> newOrders) {
        IndexDescriptor ordered =
                RecordCopy.of(this).set(IndexDescriptor::orders).to(newOrders).build();
        return attribute(IndexAttribute.IcuVersion.class) == null
                        && newOrders.stream()
                                .anyMatch(order -> Collation.localeOf(order.collation()) != null)
                ? ordered.with(IndexAttribute.IcuVersion.CURRENT)
                : ordered;
    }

    /// For entries that are yet to be written.
    public IndexDescriptor withoutIcuVersion() {
        return without(IndexAttribute.IcuVersion.class);
    }

    public IndexDescriptor without(Class<? extends IndexAttribute> kind) {
        return RecordCopy.of(this)
                .set(IndexDescriptor::attributes)
                .to(attributes.stream().filter(each -> !kind.isInstance(each)).toList())
                .build();
    }

    /// The primary index of a table without a primary key.
    public static IndexDescriptor hiddenPrimary(int keyId) {
        return new IndexDescriptor(0, keyId, "", true, true, List.of(), null);
    }

    /// See [ColumnOrder#collation].
    public List<Collation> collations() {
        List<Collation> collations = new ArrayList<>(0);
        for (ColumnOrder order : orders) {
            if (order.collation() != null) {
                collations.add(order.collation());
            }
        }
        return List.copyOf(collations);
    }

    public boolean hasUnicodeClasses() {
        return attribute(IndexAttribute.UnicodeClasses.class) != null;
    }

    /// Whether another version of ICU computed its entries, so that this node can neither find nor add any.
    public boolean isOutdated() {
        IndexAttribute.IcuVersion built = attribute(IndexAttribute.IcuVersion.class);
        return built != null && !built.equals(IndexAttribute.IcuVersion.CURRENT);
    }

    /// Throws 55000 if it [#isOutdated].
    public void requireCurrent() {
        if (isOutdated()) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "index \"" + name + "\" has a collation version mismatch")
                    .withDetail(
                            "It was built with ICU %s, but this node has ICU %s."
                                    .formatted(
                                            Check.present(
                                                            attribute(
                                                                    IndexAttribute.IcuVersion
                                                                            .class),
                                                            "it is outdated")
                                                    .version(),
                                            IcuLocale.VERSION))
                    .withHint("Rebuild it with REINDEX.");
        }
    }

    public IndexDescriptor withNullsNotDistinct(boolean areEqual) {
        return RecordCopy.of(this).set(IndexDescriptor::nullsNotDistinct).to(areEqual).build();
    }

    /// With this attribute in place of any of its kind.
    public IndexDescriptor with(IndexAttribute attribute) {
        List<IndexAttribute> all = new ArrayList<>(attributes);
        all.removeIf(attribute.getClass()::isInstance);
        all.add(attribute);
        all.sort(Comparator.comparing(each -> each.getClass().getName()));
        return RecordCopy.of(this).set(IndexDescriptor::attributes).to(all).build();
    }

    public <A> @Nullable A attribute(Class<A> kind) {
        for (int i = 0; i < attributes.size(); i++) {
            if (kind.isInstance(attributes.get(i))) {
                return kind.cast(attributes.get(i));
            }
        }
        return null;
    }

    /// Returns its storage parameters other than `hash_buckets`, as `name=value`.
    public List<String> options() {
        IndexAttribute.Using using = attribute(IndexAttribute.Using.class);
        IndexAttribute.Hints hints = attribute(IndexAttribute.Hints.class);
        return using != null ? using.options() : hints != null ? hints.options() : List.of();
    }

    /// Whether a list has all indexes of another, apart from the options that are only shown.
    public static boolean includes(List<IndexDescriptor> all, List<IndexDescriptor> wanted) {
        return all.containsAll(wanted) || withoutOptions(all).containsAll(withoutOptions(wanted));
    }

    private static List<IndexDescriptor> withoutOptions(List<IndexDescriptor> indexes) {
        return indexes.stream().map(index -> index.withOptions(List.of())).toList();
    }

    /// Returns an ordered or inverted index with other [#options].
    public IndexDescriptor withOptions(List<String> options) {
        IndexAttribute.Inverted inverted = attribute(IndexAttribute.Inverted.class);
        if (inverted != null) {
            return with(
                    new IndexAttribute.Inverted(inverted.method(), inverted.classes(), options));
        }
        return options.isEmpty()
                ? without(IndexAttribute.Hints.class)
                : with(new IndexAttribute.Hints(options));
    }

    /// How many buckets its keys are spread over; 0 if it is not hash-sharded.
    public int hashBuckets() {
        IndexAttribute.HashSharded sharded = attribute(IndexAttribute.HashSharded.class);
        return sharded == null ? 0 : sharded.buckets();
    }

    /// For entries that are yet to be written.
    ///
    /// @param buckets 0 for an index that is not sharded
    public IndexDescriptor withHashBuckets(int buckets) {
        return buckets == 0
                ? without(IndexAttribute.HashSharded.class)
                : with(new IndexAttribute.HashSharded(buckets));
    }

    /// @param key counted from 0
    public IndexAttribute.BtreeClass btreeClass(int key) {
        IndexAttribute.BtreeClasses written = attribute(IndexAttribute.BtreeClasses.class);
        return written == null || isExclusion()
                ? IndexAttribute.BtreeClass.DEFAULT
                : written.classes().get(key);
    }

    /// @param classes one for each key, or none for the defaults
    public IndexDescriptor withBtreeClasses(List<IndexAttribute.BtreeClass> classes) {
        return classes.stream().allMatch(IndexAttribute.BtreeClass.DEFAULT::equals)
                ? without(IndexAttribute.BtreeClasses.class)
                : with(new IndexAttribute.BtreeClasses(classes));
    }

    public AccessMethod method() {
        if (attribute(IndexAttribute.Vector.class) != null) {
            return AccessMethod.VECTOR;
        }
        return attribute(IndexAttribute.Inverted.class) == null
                ? AccessMethod.BTREE
                : AccessMethod.INVERTED;
    }

    /// Returns the access method that the catalogs show, such as `btree` or `brin`.
    public String methodName() {
        IndexAttribute.Using using = attribute(IndexAttribute.Using.class);
        if (using != null) {
            return using.method();
        }
        if (attribute(IndexAttribute.DeclaredMethod.class)
                instanceof IndexAttribute.DeclaredMethod(String method)) {
            return method;
        }
        IndexAttribute.Exclusion exclusion = attribute(IndexAttribute.Exclusion.class);
        return exclusion != null && exclusion.isGist() ? "gist" : "btree";
    }

    public boolean offers(AccessMethod.Capability capability) {
        return method().offers(capability);
    }

    public IndexDescriptor withState(State newState) {
        return RecordCopy.of(this).set(IndexDescriptor::state).to(newState).build();
    }

    /// Another index with the same entries, which serves no constraint.
    public IndexDescriptor copyAs(long newOid, String newName) {
        return RecordCopy.of(withName(newName).without(IndexAttribute.PrimaryKey.class))
                .set(IndexDescriptor::oid)
                .to(newOid)
                .set(IndexDescriptor::constraint)
                .to(null)
                .build();
    }

    /// The same over the corresponding columns of another table.
    public IndexDescriptor withColumns(UnaryOperator<Integer> mapping) {
        return RecordCopy.of(including(includedIds.stream().map(mapping).toList()))
                .set(IndexDescriptor::columnIds)
                .to(columnIds.stream().map(mapping).toList())
                .set(IndexDescriptor::predicateId)
                .to(isPartial() ? mapping.apply(predicateId) : 0)
                .build();
    }

    public IndexDescriptor withOid(long newOid) {
        return RecordCopy.of(this).set(IndexDescriptor::oid).to(newOid).build();
    }

    /// Serving a constraint of that name, and named after it.
    public IndexDescriptor asConstraint(String newName, boolean isPrimary) {
        return RecordCopy.of(withName(newName))
                .set(IndexDescriptor::constraint)
                .to(newName)
                .set(IndexDescriptor::primary)
                .to(isPrimary)
                .build();
    }

    /// Whether the index serves a PRIMARY KEY. [#primary] says whether it holds the rows.
    public boolean isPrimaryKey() {
        return primary ? !columnIds.isEmpty() : attribute(IndexAttribute.PrimaryKey.class) != null;
    }

    /// Whether the index has a primary key that is declared DEFERRABLE but addresses the rows, as
    /// before cluster version 6. Such a key is checked at the end of each statement.
    public boolean isDeferrableRowKey() {
        return primary && deferral.isDeferrable();
    }

    /// Returns the secondary index that replaces a [deferrable row key][#isDeferrableRowKey].
    public IndexDescriptor asSecondaryKey() {
        return asConstraint(name, false)
                .withDeferral(deferral)
                .with(new IndexAttribute.PrimaryKey());
    }

    /// Whether queries and constraints may rely on it.
    public boolean isValid() {
        return state == State.VALID;
    }

    /// Whether rows may still lack their entries.
    public boolean isBeingBuilt() {
        return state == State.DELETE_ONLY || state == State.WRITE_ONLY;
    }

    /// What an index calls its columns, given their own names: where one comes again it gets a number.
    public static List<String> columnNames(List<String> own) {
        List<String> names = new ArrayList<>();
        for (String base : own) {
            String name = base;
            for (int number = 1; names.contains(name); number++) {
                name = base + number;
            }
            names.add(name);
        }
        return names;
    }

    /// Whether it needs a column: in its order, beside it, or for its condition.
    public boolean isAbout(int columnId) {
        return columnIds.contains(columnId)
                || includedIds.contains(columnId)
                || (isPartial() && predicateId == columnId);
    }

    /// Whether two rows must not have the same values in it when the transaction commits.
    public boolean isDistinct() {
        return unique || (constraint != null && !isExclusion());
    }

    /// Whether it serves an EXCLUDE constraint.
    public boolean isExclusion() {
        return attribute(IndexAttribute.Exclusion.class) != null;
    }

    /// Returns the operator by which its exclusion constraint compares a column.
    ///
    /// @param position of the column in the stored index, from 0
    public String exclusionOperator(int position) {
        IndexAttribute.Exclusion exclusion =
                Check.present(
                        attribute(IndexAttribute.Exclusion.class),
                        "the index serves an exclusion constraint");
        IndexAttribute.Adjacency adjacency = attribute(IndexAttribute.Adjacency.class);
        if (adjacency != null && position >= columnIds.size() - adjacency.columns()) {
            return "-|-";
        }
        return position < exclusion.equalities() ? "=" : "&&";
    }

    /// With its columns in the order in which they were declared. Only for showing: it describes no stored entries.
    public IndexDescriptor asDeclared() {
        IndexAttribute.Exclusion exclusion = attribute(IndexAttribute.Exclusion.class);
        if (exclusion == null) {
            return this;
        }
        return RecordCopy.of(withOrders(exclusion.declared().stream().map(orders::get).toList()))
                .set(IndexDescriptor::columnIds)
                .to(exclusion.declared().stream().map(columnIds::get).toList())
                .build();
    }

    /// Whether it has entries only for the rows that satisfy a condition.
    public boolean isPartial() {
        return predicateId != 0;
    }

    public IndexDescriptor renumbered(IdMap ids) {
        return RecordCopy.of(this)
                .map(IndexDescriptor::oid, ids::id)
                .map(IndexDescriptor::storage, ids::id)
                .mapEach(IndexDescriptor::orders, each -> each.renumbered(ids))
                .build();
    }
}
