package io.quorate.sql.catalog.part;

import io.quorate.sql.type.collation.IcuLocale;
import java.util.List;

/// An optional part of an [IndexDescriptor], which has at most one of each kind. Attributes refer to index columns by
/// position, so a copy for another table keeps them as they are.
public sealed interface IndexAttribute {

    /// Without what has no effect on the entries.
    default IndexAttribute withoutOptions() {
        return this;
    }

    /// An access method other than `btree`, as CREATE INDEX named it.
    interface Using {
        String method();

        /// One for each column.
        List<ColumnClass> classes();

        /// Those of WITH, as `name=value`.
        List<String> options();
    }

    /// The index finds the approximate nearest neighbours of a vector.
    ///
    /// @param method `hnsw` or `ivfflat`, which store the same
    record Vector(String method, String operatorClass, List<String> options)
            implements IndexAttribute, Using {
        public Vector {
            options = List.copyOf(options);
        }

        @Override
        public List<ColumnClass> classes() {
            return List.of(new ColumnClass(operatorClass, List.of()));
        }

        @Override
        public Vector withoutOptions() {
            return new Vector(method, operatorClass, List.of());
        }

        public int option(String name, int ifAbsent) {
            for (String option : options) {
                if (option.startsWith(name + "=")) {
                    return Integer.parseInt(option.substring(name.length() + 1).strip());
                }
            }
            return ifAbsent;
        }
    }

    /// The index is inverted: it has an entry for each term of each column.
    ///
    /// @param method as written in USING: `gin` or `gist`
    /// @param classes one for each column
    /// @param options of WITH, as `name=value`; they are only shown
    record Inverted(String method, List<ColumnClass> classes, List<String> options)
            implements IndexAttribute, Using {
        public Inverted {
            classes = List.copyOf(classes);
            options = List.copyOf(options);
        }

        @Override
        public Inverted withoutOptions() {
            return new Inverted(
                    method,
                    classes.stream().map(each -> new ColumnClass(each.name(), List.of())).toList(),
                    List.of());
        }
    }

    /// The entries were computed with ICU: for the order of a column, or in an expression or the predicate.
    record IcuVersion(String version) implements IndexAttribute {
        public static final IcuVersion CURRENT = new IcuVersion(IcuLocale.VERSION);
    }

    /// Regular expressions under ICU collations have Unicode character classes in the index's expressions. Without this
    /// attribute they have the ASCII classes of cluster version 3.
    record UnicodeClasses() implements IndexAttribute {}

    /// The inverted index takes longer terms than cluster version 4 allows.
    record LongTerms() implements IndexAttribute {}

    /// The secondary index serves a deferrable PRIMARY KEY. Such a key may repeat until the commit,
    /// so it cannot address rows, and its table has hidden row ids.
    record PrimaryKey() implements IndexAttribute {}

    /// The index has an expression or a predicate, and all its writers find a row's entries without
    /// evaluating those. `IndexRecords` describes how.
    record Recorded() implements IndexAttribute {}

    /// The storage parameters of an ordered index that are only shown.
    ///
    /// @param options as `name=value`
    record Hints(List<String> options) implements IndexAttribute {
        public Hints {
            options = List.copyOf(options);
        }
    }

    /// The access method that an ordered index stands in for. It is only shown.
    ///
    /// @param method `hash`, `brin` or `bloom`
    record DeclaredMethod(String method) implements IndexAttribute {
        public static final String BLOOM = "bloom";
    }

    /// The last columns of an [Exclusion] are compared by `-|-`, and not by `&&`.
    ///
    /// @param columns how many
    record Adjacency(int columns) implements IndexAttribute {}

    /// The index is hash-sharded: its keys begin with a bucket that is computed from their columns.
    record HashSharded(int buckets) implements IndexAttribute {}

    /// The operator classes of an ordered index that has some other than the defaults. They are only shown: the order of a
    /// key follows from its type and its [ColumnOrder].
    ///
    /// @param classes one for each key
    record BtreeClasses(List<BtreeClass> classes) implements IndexAttribute {
        public BtreeClasses {
            classes = List.copyOf(classes);
        }
    }

    /// @param impliesCollation whether any collation of the key comes from this class, not from a COLLATE clause
    record BtreeClass(String name, boolean impliesCollation) {
        public static final BtreeClass DEFAULT = new BtreeClass("", false);
    }

    /// The index serves an EXCLUDE constraint. Its columns are those compared by `=`, then the ranges.
    ///
    /// @param isGist whether it was declared `USING gist`; it is an ordered index all the same
    /// @param equalities how many columns are compared by `=`
    /// @param declared for each element of the constraint, its position in the index
    record Exclusion(boolean isGist, int equalities, List<Integer> declared)
            implements IndexAttribute {
        public Exclusion {
            declared = List.copyOf(declared);
        }
    }

    /// The operator class of an index column.
    ///
    /// @param options as `name=value`; they are only shown
    record ColumnClass(String name, List<String> options) {
        public ColumnClass {
            options = List.copyOf(options);
        }
    }
}
