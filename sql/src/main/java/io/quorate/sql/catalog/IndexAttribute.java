package io.quorate.sql.catalog;

import java.util.List;

/// An optional part of an [IndexDescriptor], which has at most one of each kind. Attributes refer to index columns by
/// position, so a copy for another table keeps them as they are.
public sealed interface IndexAttribute {
    /// The first that stores attributes.
    int CLUSTER_VERSION = 3;

    /// The index is inverted: it has an entry for each term of each column.
    ///
    /// @param method as written in USING: `gin` or `gist`
    /// @param classes one for each column
    /// @param options of WITH, as `name=value`; they are only shown
    record Inverted(String method, List<ColumnClass> classes, List<String> options)
            implements IndexAttribute {
        public Inverted {
            classes = List.copyOf(classes);
            options = List.copyOf(options);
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
