package io.quorate.sql.history;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Network.Service;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.internal.trace.LockWait;
import io.quorate.sql.internal.trace.Origin;
import io.quorate.sql.row.Keys;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// A request to remove the load and the keys of tables from a node's history. Statements stay, since
/// they hold no values.
///
/// @param names find the entries of a table that has been rewritten or dropped since
/// @param oids of tables and indexes, and `prefixes` of their keys, find the entries under an earlier name
record Erasure(List<Name> names, List<Long> oids, List<ByteSlice> prefixes) {
    static final long TIMEOUT_NANOS = 60_000_000_000L;

    /// The reply says whether the erasure is complete and durable.
    static final Service<Erasure, Boolean> SERVICE =
            new Service<>(
                    "erase-history",
                    Codecs.versioned(1, Erasure.class),
                    Codecs.versioned(1, Codecs.of(Boolean.class)));

    record Name(String database, String schema, String table) {}

    /// Covers a table with its partitions. Throws unless the caller owns the table.
    static Erasure ofTable(long oid, Principal caller) {
        Schema schema = caller.schema();
        TableDescriptor root = schema.table(oid);
        if (root == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_TABLE, "table with OID " + oid + " does not exist");
        }
        caller.requireOwner(Securable.of(root));
        List<Name> names = new ArrayList<>();
        List<Long> oids = new ArrayList<>();
        List<ByteSlice> prefixes = new ArrayList<>();
        for (TableDescriptor table : Hierarchy.withPartitions(root, schema)) {
            names.add(new Name(schema.database().name(), table.schema(), table.name()));
            oids.add(table.oid());
            table.indexes().forEach(index -> oids.add(index.oid()));
            prefixes.addAll(Keys.prefixesOf(table));
        }
        return new Erasure(names, oids, prefixes);
    }

    /// Covers what was recorded under a name. Throws unless the caller is a superuser.
    static Erasure ofName(Name name, Principal caller) {
        if (!caller.isSuperuser()) {
            throw Principal.refusal("must be superuser to erase history by name");
        }
        return new Erasure(List.of(name), List.of(), List.of());
    }

    Step applyTo(Step step) {
        return step.withEntries(applyTo(step.series(), step.entries()));
    }

    /// Returns the entries that remain.
    List<Entry> applyTo(Series series, List<Entry> entries) {
        return switch (series) {
            case METRICS, STATEMENTS -> entries;
            case SLOW_STATEMENTS ->
                    entries.stream()
                            .map(entry ->
                                    SlowSeries.map(entry, run -> run.withoutKeys(this::covers)))
                            .toList();
            case TABLES -> without(entries, entry -> oids.contains(TableSeries.oidOf(entry)));
            case CONTENTION, KEY_RANGES ->
                    without(entries, entry -> prefixes.stream().anyMatch(entry.key()::startsWith));
        };
    }

    /// Returns whether a wait's key is erased. A wait records no schema, so an erasure by name covers
    /// the tables of that name in all schemas of the database.
    boolean covers(Origin origin, LockWait wait) {
        return oids.isEmpty()
                ? names.stream()
                        .anyMatch(name ->
                                name.database().equals(origin.database())
                                        && name.table().equals(wait.relation()))
                : oids.contains(wait.relationOid());
    }

    private List<Entry> without(List<Entry> entries, Predicate<Entry> isOfTable) {
        return entries.stream()
                .filter(entry -> !isOfTable.test(entry) && !hasName(Place.of(entry)))
                .toList();
    }

    private boolean hasName(Place place) {
        return names.contains(new Name(place.database(), place.schema(), place.table()));
    }
}
