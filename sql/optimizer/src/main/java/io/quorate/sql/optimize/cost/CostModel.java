package io.quorate.sql.optimize.cost;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.statistics.ColumnStatistics;
import io.quorate.sql.catalog.statistics.TableStatistics;
import io.quorate.sql.optimize.range.AccessPath;
import io.quorate.sql.optimize.range.TableRead;
import io.quorate.sql.optimize.statistics.Statistics;
import java.util.List;

/// The cost of each physical operator, without that of its inputs.
public final class CostModel {
    private static final double ROW_HEADER_BYTES = 32;
    private static final double COLUMN_BYTES = 8;

    /// A full scan first has to find the table's regions.
    private static final double SCAN_ROUND_TRIPS = 2;

    /// Rows read for a secondary index entry, and in addition for a cached table row behind it.
    private static final double ENTRY_ROWS = 1.5;

    public static final double CACHED_FETCH_ROWS = 2.5;

    /// A row that is not cached costs the rows of its block.
    private static final double BLOCK_BYTES = 16 << 10;

    /// The most rows that a block counts for. An index may follow the order of its table, which
    /// statistics do not show, and then the fetches share their blocks.
    private static final double BLOCK_ROWS_MAX = 32;

    /// Rows read for one key of a lookup join. Keys are sent in batches, so they need no round trip each.
    private static final double PROBE_ROWS = 14;

    /// Rows read for one more range of a lookup join, which takes about as long as scanning and hashing 70 rows. The first
    /// ranges are not charged with it: they bound the work, whereas a scan grows with its table after ANALYZE.
    private static final double RANGE_ROWS = 150;

    private static final double UNCHARGED_RANGES = 512;

    /// Rows read for one more bucket of a range: a seek, and rows beyond a LIMIT. Buckets share their round trips.
    private static final double BUCKET_ROWS = 14;

    private static final double POSTING_BYTES = 24;

    /// Ranking the centroids and postings of a vector index.
    private static final double VECTOR_SEARCH_CPU = 100;

    /// Searching a document, array or text of one row, and doing so in an index expression such as `to_tsvector`.
    private static final double SEARCH_CPU = 2;

    private static final double COMPUTED_SEARCH_CPU = 20;

    /// Added to a scan of all rows of a system view that has keys. Such a view grows with the catalog while its plans stay cached,
    /// so they assume a large catalog.
    public static final Cost WHOLE_KEYED_VIEW = Cost.ofCpu(100_000);

    /// A search of a system view by a pattern, or by a value that many objects may have.
    public static final Cost BROAD_VIEW_SEARCH = Cost.ofCpu(10_000);

    private static final double VIEW_SEARCH_CPU = 5;

    private static final double EXPRESSION_CPU = 0.05;
    private static final double HASH_BUILD_CPU = 1;
    private static final double HASH_PROBE_CPU = 0.4;
    private static final double MERGE_CPU = 1;
    private static final double ACCUMULATE_CPU = 0.25;
    private static final double GROUP_CPU = 2;
    private static final double PAIR_CPU = 0.5;
    private static final double TOP_N_CPU = 0.3;
    private static final double SORT_CPU_MIN = 1.5;
    private static final double COMPARISON_CPU = 0.1;

    /// Regions aggregate and rank column vectors, which is cheaper than processing rows at the gateway.
    private static final double PUSHDOWN_CPU = 0.1;

    /// What stages must save before they are worth their tasks and files. A grouping over a join breaks even at about a
    /// million rows.
    public static final Cost STAGES_START = Cost.ofCpu(1_500_000);

    /// What the tasks for one more input of a UNION ALL cost.
    private static final Cost BRANCH_START = Cost.ofCpu(25_000);

    /// Plans are cached, so they assume the smallest cluster that survives a failure.
    private static final double NODES = 3;

    private static final double TASKS = 2 * NODES;

    /// The columns of a row between stages.
    private static final int SHUFFLED_COLUMNS = 4;

    private CostModel() {}

    /// @param read rows of the table that are read
    /// @param sent rows that reach the gateway, with `columns` values each
    public static Cost tableScan(double read, double sent, int columns) {
        return new Cost(read, 0, SCAN_ROUND_TRIPS, sent * rowBytes(columns));
    }

    /// A scan whose regions aggregate or rank the `matching` rows, and send only the result.
    public static Cost pushedScan(double read, double matching, double sent, int columns) {
        return tableScan(read, sent, columns).plus(Cost.ofCpu(matching * PUSHDOWN_CPU));
    }

    /// Returns the rows read to fetch one row of a table behind an index. They grow with the share
    /// of the table that the cache cannot hold.
    public static double fetchRows(TableDescriptor table, Statistics statistics) {
        TableStatistics analyzed = table.statistics();
        if (analyzed == null) {
            return CACHED_FETCH_ROWS;
        }
        double storedBytes = ROW_HEADER_BYTES;
        for (ColumnStatistics column : analyzed.columns()) {
            storedBytes += column.width() * (1 - column.nullShare());
        }
        double cachedShare =
                Math.min(1, statistics.cacheBytes() / (statistics.rows(table) * storedBytes));
        return CACHED_FETCH_ROWS
                + (1 - cachedShare) * Math.min(BLOCK_ROWS_MAX, BLOCK_BYTES / storedBytes);
    }

    /// @param covering whether a secondary index has all columns that are needed
    /// @param fetchRows see [#fetchRows]
    public static Cost indexScan(
            TableDescriptor table,
            AccessPath path,
            boolean covering,
            double entries,
            double fetchRows) {
        return entries(table, path, covering, entries, fetchRows)
                .plus(new Cost(path.bucketSeeks() * BUCKET_ROWS, 0, 0, 0));
    }

    private static Cost entries(
            TableDescriptor table,
            AccessPath path,
            boolean covering,
            double entries,
            double fetchRows) {
        double tableBytes = entries * rowBytes(table.columns().size());
        if (path.isClustered()) {
            return new Cost(entries, 0, 1, tableBytes);
        }
        double entryBytes = entries * rowBytes(path.index().columnIds().size());
        return covering
                ? new Cost(entries * ENTRY_ROWS, 0, 1, entryBytes)
                : new Cost(entries * (ENTRY_ROWS + fetchRows), 0, 2, tableBytes);
    }

    /// Finds each group of a skip scan with one request, and reads its ranges with another. One
    /// more request finds the end of each range of the path.
    public static Cost skips(AccessPath path, double groups) {
        return new Cost(RANGE_ROWS + path.seeksPerGroup() * PROBE_ROWS, 0, 2, 0)
                .multiplyBy(groups)
                .plus(new Cost(0, 0, path.seeks(), 0));
    }

    /// Reads entries of inverted indexes, and the rows that they lead to.
    public static Cost termSearch(
            TableDescriptor table, double entries, double rows, double fetchRows) {
        return new Cost(
                entries + rows * fetchRows,
                0,
                2,
                entries * POSTING_BYTES + rows * rowBytes(table.columns().size()));
    }

    /// Searches a vector index, and reads the rows of its candidates.
    public static Cost vectorSearch(double candidates, int columns, double fetchRows) {
        return new Cost(
                candidates * fetchRows, VECTOR_SEARCH_CPU, 3, candidates * rowBytes(columns));
    }

    /// Evaluates those of the conjuncts that an inverted index could have answered. Other filters cost little beside
    /// reading their row.
    ///
    /// @param conjuncts over the table's row
    public static Cost filter(TableRead read, List<Expr> conjuncts, double rows) {
        if (!read.hasTerms()) {
            return Cost.ZERO;
        }
        double cpu = 0;
        for (Expr conjunct : conjuncts) {
            cpu +=
                    read.searchesValue(conjunct, true)
                            ? COMPUTED_SEARCH_CPU
                            : read.searchesValue(conjunct, false) ? SEARCH_CPU : 0;
        }
        return Cost.ofCpu(rows * cpu);
    }

    /// @param scan the cost of the path for one outer row
    public static Cost lookupJoin(AccessPath path, Cost scan, double outerRows) {
        if (!path.isPoint()) {
            double charged = Math.max(0, outerRows - UNCHARGED_RANGES);
            // Batches share the round trips that fetch rows.
            return new Cost(scan.rows(), 0, 1, scan.bytes())
                    .multiplyBy(outerRows)
                    .plus(new Cost(charged * RANGE_ROWS, 0, scan.roundTrips() - 1, 0));
        }
        return new Cost(scan.rows() + PROBE_ROWS * path.seeks(), 0, 0, scan.bytes())
                .multiplyBy(outerRows)
                .plus(new Cost(0, 0, scan.roundTrips(), 0));
    }

    /// Finds each group of an index once, and reads its ranges for each outer row.
    ///
    /// @param scan the cost of the entries for one outer row
    public static Cost skipLookupJoin(AccessPath path, Cost scan, double groups, double outerRows) {
        double ranges = outerRows * groups * path.seeksPerGroup();
        double charged = groups + Math.max(0, ranges - UNCHARGED_RANGES);
        return scan.multiplyBy(outerRows)
                .plus(new Cost(ranges * PROBE_ROWS + charged * RANGE_ROWS, 0, groups, 0));
    }

    /// Outer rows of a lookup join that find their key, with so many `entries`, already read by their batch. They cost more than
    /// probes of a hash join.
    public static Cost sharedLookups(double outerRows, double entries) {
        return hashing(outerRows * (1 + entries));
    }

    /// Computes the rows of a system view for so many values of a key.
    public static Cost viewSearch(double values) {
        return Cost.ofCpu(values * VIEW_SEARCH_CPU);
    }

    /// Hashes the keys of the outer rows, and the inner rows that they find.
    public static Cost batchedJoin(double outerRows, double innerRows) {
        return hashing(outerRows).plus(hashJoin(outerRows, innerRows));
    }

    public static Cost hashJoin(double probeRows, double buildRows) {
        return Cost.ofCpu(buildRows * HASH_BUILD_CPU + probeRows * HASH_PROBE_CPU);
    }

    public static Cost mergeJoin(double outerRows, double innerRows) {
        return Cost.ofCpu((outerRows + innerRows) * MERGE_CPU);
    }

    /// A merge join with the sorts of its inputs.
    public static Cost sortMergeJoin(double outerRows, double innerRows) {
        return mergeJoin(outerRows, innerRows).plus(sort(outerRows)).plus(sort(innerRows));
    }

    /// Costs more than a hash join of the same inputs, whose time depends less on wrong estimates.
    public static Cost nestedLoop(double outerRows, double innerRows) {
        return hashJoin(outerRows, innerRows).plus(Cost.ofCpu(outerRows * innerRows * PAIR_CPU));
    }

    /// Grouping, DISTINCT, INTERSECT and EXCEPT.
    public static Cost hashing(double rows) {
        return Cost.ofCpu(rows * HASH_BUILD_CPU);
    }

    /// Aggregation of rows that need no hash table, because they are one group or arrive group by group.
    public static Cost accumulating(double rows) {
        return Cost.ofCpu(rows * ACCUMULATE_CPU);
    }

    public static Cost streamAggregate(double rows, double groups) {
        return accumulating(rows).plus(Cost.ofCpu(groups * GROUP_CPU));
    }

    public static Cost sort(double rows) {
        double comparisons = Math.log(rows) / Math.log(2);
        return Cost.ofCpu(rows * Math.max(SORT_CPU_MIN, comparisons * COMPARISON_CPU));
    }

    /// Sorts rows in groups of this size.
    public static Cost incrementalSort(double rows, double groupRows) {
        return sort(groupRows).multiplyBy(rows / groupRows);
    }

    /// Costs more than a single sort saves by sorting the inputs apart.
    public static Cost mergeAppend(double rows, int inputs) {
        return Cost.ofCpu(rows * (TOP_N_CPU + Math.log(inputs) / Math.log(2) * COMPARISON_CPU));
    }

    public static Cost topN(double rows, double kept) {
        return Cost.ofCpu(Math.min(sort(rows).cpu(), rows * TOP_N_CPU + sort(kept).cpu()));
    }

    /// A filter, projection or other operator that handles one row at a time.
    public static Cost pipelined(double rows) {
        return Cost.ofCpu(rows * EXPRESSION_CPU);
    }

    public static Cost gatherStages(double rows) {
        return STAGES_START.plus(shuffle(rows));
    }

    /// Rows that one node writes to a file, and another fetches.
    public static Cost shuffle(double rows) {
        return new Cost(0, 0, 0, 2 * rows * rowBytes(SHUFFLED_COLUMNS));
    }

    /// An operator and the shuffle of its input, shared by all nodes.
    public static Cost inTasks(Cost atGateway, double shuffledRows) {
        return atGateway.plus(shuffle(shuffledRows)).multiplyBy(1 / NODES);
    }

    /// @param broadcasts whether every task may get all build rows, so that the probe rows stay where they are
    public static Cost stagedJoin(
            Cost atGateway, double probeRows, double buildRows, boolean broadcasts) {
        double shuffled = probeRows + buildRows;
        return inTasks(atGateway, broadcasts ? Math.min(shuffled, TASKS * buildRows) : shuffled);
    }

    /// A UNION ALL of two inputs, whose rows stay in their tasks.
    public static Cost stagedAppend() {
        return BRANCH_START;
    }

    /// Each task groups its own rows first.
    public static Cost stagedAggregate(Cost atGateway, double rows, double groups) {
        return inTasks(atGateway, Math.min(rows, TASKS * groups));
    }

    private static double rowBytes(int columns) {
        return ROW_HEADER_BYTES + COLUMN_BYTES * columns;
    }
}
