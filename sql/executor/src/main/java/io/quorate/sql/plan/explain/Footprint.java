package io.quorate.sql.plan.explain;

import java.util.LinkedHashMap;
import java.util.Map;

/// What a step of a plan needed to hold rows, and how EXPLAIN ANALYZE tells that: in PostgreSQL's words.
///
/// @param memoryBytes the most at any time
/// @param diskBytes written to temporary files
/// @param batches how many times it began anew with a part of its rows
public record Footprint(Kind kind, long memoryBytes, long diskBytes, int batches) {
    public enum Kind {
        SORT,
        TOP_ROWS,
        GROUPS,
        HASH_JOIN,
        /// Told of only where it went to disk.
        LOOP
    }

    Footprint atLeast(Footprint other) {
        return new Footprint(
                other.diskBytes > 0 ? other.kind : kind,
                Math.max(memoryBytes, other.memoryBytes),
                Math.max(diskBytes, other.diskBytes),
                Math.max(batches, other.batches));
    }

    private String sortMethod() {
        return isOnDisk()
                ? "external merge"
                : kind == Kind.TOP_ROWS ? "top-N heapsort" : "quicksort";
    }

    private boolean isOnDisk() {
        return diskBytes > 0;
    }

    /// A line of the text form; empty for nothing to tell.
    String text() {
        return switch (kind) {
            case SORT, TOP_ROWS ->
                    "Sort Method: "
                            + sortMethod()
                            + (isOnDisk()
                                    ? "  Disk: " + kilobytes(diskBytes)
                                    : "  Memory: " + kilobytes(memoryBytes))
                            + "kB";
            case GROUPS, HASH_JOIN, LOOP ->
                    kind == Kind.LOOP && !isOnDisk()
                            ? ""
                            : "Batches: "
                                    + batches
                                    + "  Memory Usage: "
                                    + kilobytes(memoryBytes)
                                    + "kB"
                                    + (isOnDisk()
                                            ? "  Disk Usage: " + kilobytes(diskBytes) + "kB"
                                            : "");
        };
    }

    /// The same for the JSON form.
    Map<String, Object> properties() {
        Map<String, Object> all = new LinkedHashMap<>();
        switch (kind) {
            case SORT, TOP_ROWS -> {
                all.put("Sort Method", sortMethod());
                all.put("Sort Space Used", kilobytes(isOnDisk() ? diskBytes : memoryBytes));
                all.put("Sort Space Type", isOnDisk() ? "Disk" : "Memory");
            }
            case GROUPS, HASH_JOIN, LOOP -> {
                if (kind != Kind.LOOP || isOnDisk()) {
                    all.put(kind == Kind.GROUPS ? "HashAgg Batches" : "Hash Batches", batches);
                    all.put("Peak Memory Usage", kilobytes(memoryBytes));
                    all.put("Disk Usage", kilobytes(diskBytes));
                }
            }
        }
        return all;
    }

    private static long kilobytes(long bytes) {
        return (bytes + 1023) / 1024;
    }
}
