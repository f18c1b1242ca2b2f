package io.quorate.sql.session.state;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.row.Keys;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The key prefixes of the rows of all tables that a session sees. They are collected at the first use of each schema.
public final class RowPrefixes {
    private final Supplier<Schema> schemas;
    private @Nullable Schema known;

    /// Looked up by key only.
    private Set<ByteSlice> prefixes = Set.of();

    public RowPrefixes(Supplier<Schema> schemas) {
        this.schemas = schemas;
    }

    /// Whether a key begins with none of them.
    @SuppressWarnings("ReferenceEquality") // Schemas are immutable, and costly to compare.
    public boolean lack(ByteSlice key) {
        Schema schema = schemas.get();
        if (schema != known) {
            prefixes =
                    schema.tables().stream()
                            .map(table -> Keys.ofIndex(table, table.primary()).start())
                            .collect(Collectors.toSet());
            known = schema;
        }
        return !prefixes.contains(key.slice(0, Math.min(key.length(), Keys.INDEX_PREFIX_BYTES)));
    }
}
