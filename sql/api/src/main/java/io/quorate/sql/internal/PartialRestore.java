package io.quorate.sql.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Added;
import io.quorate.common.codec.Fixed;
import io.quorate.region.api.VersionPage;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import java.util.NavigableMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a node does to restore a database, schemas or tables of a backup into a live cluster. Every call may be repeated on any
/// node. [PartialRestoreWire] carries the calls.
public interface PartialRestore {
    /// Checks that the restore would succeed now, reserves storage for it, and holds back garbage collection until
    /// [BackupService#release] is called with its id.
    Plan begin(Request request);

    /// Writes rows and index entries under the new prefixes, each key once.
    void ingest(long id, VersionPage rows);

    /// Commits the objects, which makes their rows visible. Returns messages for the user.
    List<String> finish(Request request);

    /// @param table as SQL writes its name; null for the whole database, or for [Parts]
    /// @param newName of the only table or schema as SQL writes it, or of the database; null to keep the name
    /// @param targetDatabase that gets the table; null for the one called `database`
    record Selection(
            String database,
            @Nullable String table,
            @Nullable String newName,
            @Nullable String targetDatabase) {}

    /// Several tables, or schemas, as SQL writes their names.
    record Parts(List<String> tables, List<String> schemas) {}

    /// @param id chosen at random by the client
    /// @param catalog the values of [BackupService#CATALOG] at `at`
    /// @param parts null for a database or a single table, which older nodes can restore too
    record Request(
            @Fixed long id,
            Timestamp at,
            Selection selection,
            VersionPage catalog,
            @Added(1) @Nullable Parts parts) {
        public Request withCatalog(VersionPage other) {
            return new Request(id, at, selection, other, parts);
        }

        public List<String> tables() {
            return parts != null ? parts.tables() : Stream.ofNullable(selection.table()).toList();
        }

        public List<String> schemas() {
            return parts != null ? parts.schemas() : List.of();
        }
    }

    /// @param prefixes for each index to restore, the key prefix in the backup and that in the cluster
    /// @param messages for the user
    record Plan(NavigableMap<ByteSlice, ByteSlice> prefixes, List<String> messages) {}
}
