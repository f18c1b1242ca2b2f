package io.quorate.sql.catalog.upgrade;

import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.catalog.part.IndexDescriptor;
import java.util.List;
import java.util.stream.Stream;

/// Records how far the data that a table's expressions have computed is known to agree with today's built-in functions. A
/// version of 0 is unknown: tables have this record from cluster version 6 on.
///
/// @param indexesVersion the cluster version with whose built-ins all indexes but the `outdated` ones agree
/// @param rowsVersion the cluster version with whose built-ins the stored columns, checks and partition bounds agree
/// @param outdated the index entries that queries avoid, until a job or a user rebuilds them
/// @param problems what the upgrade cannot mend, each with its remedy. They quote no row
public record ComputedData(
        int indexesVersion, int rowsVersion, List<Entries> outdated, List<String> problems) {
    /// The last cluster version that came with a corrected result of an immutable built-in. The
    /// upgrade checks all tables that were last checked at an earlier version.
    public static final int LAST_CORRECTION = 8;

    public static final ComputedData UNKNOWN = at(0);

    /// Names the entries of an index by their key prefix. Every kind of rebuild changes the prefix, and so ends the listing.
    public record Entries(long storage, int keyId) {
        public static Entries of(IndexDescriptor index) {
            return new Entries(index.storage(), index.keyId());
        }
    }

    public ComputedData {
        outdated = List.copyOf(outdated);
        problems = List.copyOf(problems);
    }

    /// The record of a table that is created at a cluster version.
    public static ComputedData at(int clusterVersion) {
        return new ComputedData(clusterVersion, clusterVersion, List.of(), List.of());
    }

    public boolean isOutdated(IndexDescriptor index) {
        return outdated.contains(Entries.of(index));
    }

    /// Whether the upgrade has found problems, among which may be rows that violate a check or lie
    /// outside their partition. Queries then rely on neither.
    public boolean hasUnfitRows() {
        return rowsVersion < LAST_CORRECTION && !problems.isEmpty();
    }

    public ComputedData withOutdated(IndexDescriptor index) {
        return withOutdated(
                Stream.concat(outdated.stream(), Stream.of(Entries.of(index))).distinct().toList());
    }

    public ComputedData withOutdated(List<Entries> entries) {
        return new ComputedData(indexesVersion, rowsVersion, entries, problems);
    }

    public ComputedData withIndexesVersion(int version) {
        return new ComputedData(version, rowsVersion, outdated, problems);
    }

    /// Returns the record of a copy, which has the problems of its original.
    public ComputedData renumbered(IdMap ids) {
        List<Entries> copied =
                outdated.stream()
                        .map(each -> new Entries(ids.id(each.storage()), each.keyId()))
                        .toList();
        return new ComputedData(indexesVersion, rowsVersion, copied, problems);
    }
}
