package io.quorate.sql.ddl.parameter;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.AccessMethod;
import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.TablePlacement;
import io.quorate.sql.ddl.parameter.StorageParameter.InTable;
import io.quorate.sql.ddl.parameter.StorageParameter.InView;
import io.quorate.sql.ddl.parameter.StorageParameter.Stored;
import io.quorate.sql.ddl.region.PlacementOptions;
import io.quorate.sql.ddl.region.TableReplicas;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.parse.ast.Option;
import io.quorate.tso.api.ClusterMeta;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The storage parameters of one WITH, SET or RESET, checked against [StorageParameter#ALL].
public final class WrittenParameters {
    private static final String TOAST_PREFIX = "toast.";

    /// @param text the value as it was written; null for RESET
    /// @param value its normal form; null for RESET
    private record Entry(
            StorageParameter parameter, @Nullable String text, @Nullable String value) {}

    private final List<Entry> entries;
    private final CatalogSession session;

    private WrittenParameters(List<Entry> entries, CatalogSession session) {
        this.entries = entries;
        this.session = session;
    }

    public static WrittenParameters ofNewTable(
            List<Option> options, boolean isPartitioned, CatalogSession session) {
        ParameterOwner owner = isPartitioned ? ParameterOwner.PARTITIONED : ParameterOwner.TABLE;
        return of(
                options,
                false,
                Set.of(owner, ParameterOwner.NEW_TABLE, ParameterOwner.TOAST),
                session);
    }

    /// @param method an access method that exists
    public static WrittenParameters ofNewIndex(
            List<Option> options, String method, CatalogSession session) {
        return of(options, false, Set.of(ownerOf(method)), session);
    }

    public static WrittenParameters ofNewView(List<Option> options, CatalogSession session) {
        return of(options, false, Set.of(ParameterOwner.VIEW), session);
    }

    /// @param takesRanges whether the class takes `numranges` in place of `siglen`
    public static WrittenParameters ofOperatorClass(
            List<Option> options, boolean takesRanges, CatalogSession session) {
        ParameterOwner owner =
                takesRanges ? ParameterOwner.RANGES_CLASS : ParameterOwner.OPERATOR_CLASS;
        return of(options, false, Set.of(owner), session);
    }

    static ParameterOwner ownerOf(String method) {
        return ParameterOwner.valueOf(method.toUpperCase(Locale.ROOT));
    }

    /// Checks the options, and raises a notice for each hint. As in PostgreSQL, RESET ignores
    /// unknown names.
    ///
    /// @param owners the kinds whose parameters the object takes
    static WrittenParameters of(
            List<Option> options,
            boolean resets,
            Set<ParameterOwner> owners,
            CatalogSession session) {
        List<Entry> entries = new ArrayList<>();
        List<String> hints = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        for (Option option : options) {
            if (resets && option.value() != null) {
                throw new QuorateException(
                        ErrorCode.SYNTAX_ERROR, "RESET must not include values for parameters");
            }
            boolean isOfToast =
                    owners.contains(ParameterOwner.TOAST) && option.name().startsWith(TOAST_PREFIX);
            String name = option.name().substring(isOfToast ? TOAST_PREFIX.length() : 0);
            StorageParameter parameter = find(name, owners, isOfToast);
            if (parameter == null) {
                if (resets) {
                    continue;
                }
                throw ParameterValues.unrecognized(name);
            }
            if (!resets && !seen.add(option.name())) {
                throw ParameterValues.invalid(
                        "parameter \"" + name + "\" specified more than once");
            }
            String text = resets ? null : option.value() == null ? "true" : option.text();
            String value = text == null ? null : parameter.values().parse(name, text);
            if (!isOfToast) {
                entries.add(new Entry(parameter, text, value));
            }
            if (parameter.setter() == Stored.AS_HINT || parameter.setter() == Stored.NOWHERE) {
                hints.add(option.name());
            }
        }
        hints.forEach(name ->
                session.notice("01000", "storage parameter \"" + name + "\" has no effect"));
        return new WrittenParameters(entries, session);
    }

    private static @Nullable StorageParameter find(
            String name, Set<ParameterOwner> owners, boolean isOfToast) {
        return StorageParameter.ALL.stream()
                .filter(each -> each.name().equals(name))
                .filter(each ->
                        each.owners().stream()
                                .anyMatch(owner ->
                                        owners.contains(owner)
                                                && (owner == ParameterOwner.TOAST) == isOfToast))
                .findFirst()
                .orElse(null);
    }

    /// Returns the table with the parameters, apart from its [#buckets].
    public TableDescriptor applyTo(TableDescriptor table) {
        TableDescriptor changed = table.change().hints(applyTo(table.hints())).build();
        for (Entry entry : entries) {
            if (entry.parameter.setter() instanceof InTable setter) {
                changed = setter.set().apply(changed, entry.value);
            }
        }
        return changed;
    }

    /// Checks the placement of a table that the session has stored with the parameters.
    public void checkPlacement(TableDescriptor table, TablePlacement before, ClusterMeta meta) {
        if (entries.stream()
                .anyMatch(entry -> entry.parameter.name().equals(TablePlacement.REPLICAS))) {
            TableReplicas.requireNodes(table.replicas(), meta);
        }
        PlacementOptions.check(table, before, meta, session);
    }

    /// Returns the view with the parameters. Throws 0A000 if it has a check option and takes no changes.
    public ViewDescriptor applyTo(ViewDescriptor view) {
        ViewDescriptor changed = view;
        for (Entry entry : entries) {
            if (entry.parameter.setter() instanceof InView setter) {
                changed = setter.set().apply(changed, entry.value);
            }
        }
        List<String> reasons = new ArrayList<>();
        if (changed.checkOption() != ViewDescriptor.CheckOption.NONE
                && session.definitions().updatable(changed, reasons::add) == null) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "WITH CHECK OPTION is supported only on automatically updatable views")
                    .withHint(reasons.getFirst());
        }
        return changed;
    }

    /// Returns the index with the parameters, apart from its [#buckets]. Throws 0A000 if it is to
    /// get buckets and cannot have any.
    public IndexDescriptor applyTo(IndexDescriptor index) {
        String unshardable =
                index.isExclusion()
                        ? "an exclusion constraint"
                        : index.method() == AccessMethod.INVERTED
                                ? "an inverted index"
                                : index.method() == AccessMethod.VECTOR ? "a vector index" : null;
        if (buckets() > 0 && unshardable != null) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED, unshardable + " cannot be hash-sharded");
        }
        List<String> options = applyTo(index.options());
        // A BRIN index of an earlier release is shown as a B-tree, whose dump must not have BRIN's
        // parameters.
        Set<ParameterOwner> shown = Set.of(ownerOf(index.methodName()));
        options.removeIf(
                option -> find(option.substring(0, option.indexOf('=')), shown, false) == null);
        IndexAttribute.Vector vector = index.attribute(IndexAttribute.Vector.class);
        return vector == null
                ? index.withOptions(options)
                : index.with(
                        new IndexAttribute.Vector(
                                vector.method(), vector.operatorClass(), options));
    }

    /// Returns a list of `name=value` with the hints and options that are kept.
    public List<String> applyTo(List<String> before) {
        List<String> after = new ArrayList<>(before);
        for (Entry entry : entries) {
            boolean isHint = entry.parameter.setter() == Stored.AS_HINT;
            if (isHint || entry.parameter.setter() == Stored.AS_OPTION) {
                String prefix = entry.parameter.name() + "=";
                after.removeIf(each -> each.startsWith(prefix));
                if (entry.value != null) {
                    after.add(prefix + (isHint ? entry.text : entry.value));
                }
            }
        }
        return after;
    }

    /// Returns the value of `hash_buckets`, or 0 if it is not set.
    public int buckets() {
        for (Entry entry : entries) {
            if (entry.parameter.setter() == Stored.AS_BUCKETS && entry.value != null) {
                return Integer.parseInt(entry.value);
            }
        }
        return 0;
    }

    /// Throws unless `hash_buckets` may be set on the table itself, for its hidden row ids.
    public static void requireHiddenRowIds(TableDescriptor table) {
        if (!table.hasHiddenRowId()) {
            throw ParameterValues.invalid(
                            "parameter \"hash_buckets\" of table \"%s\" belongs on its primary key"
                                    .formatted(table.name()))
                    .withHint(
                            "Write PRIMARY KEY (...) WITH (hash_buckets = n), or use ALTER INDEX on the primary key.");
        }
    }

    /// Whether `hash_buckets` is set or reset.
    boolean changesBuckets() {
        return entries.stream().anyMatch(entry -> entry.parameter.setter() == Stored.AS_BUCKETS);
    }

    /// Returns the parameters that SET and RESET copy to partitions.
    WrittenParameters copied() {
        return new WrittenParameters(
                entries.stream()
                        .filter(entry ->
                                entry.parameter.setter() == Stored.AS_BUCKETS
                                        || entry.parameter.setter()
                                                        instanceof InTable(boolean isCopied, _)
                                                && isCopied)
                        .toList(),
                session);
    }

    /// Returns the strongest lock that the parameters need, or null if they change nothing.
    @Nullable DdlLock lock() {
        return entries.stream()
                .map(entry -> entry.parameter.lock())
                .reduce((one, other) -> one == DdlLock.ONLINE ? other : one)
                .orElse(null);
    }
}
