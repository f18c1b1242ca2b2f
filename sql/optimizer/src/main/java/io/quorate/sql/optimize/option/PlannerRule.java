package io.quorate.sql.optimize.option;

/// The optimizations. No answer depends on any of them but [#VECTOR_SEARCH], which tests check by switching each off.
/// A method of scanning or joining that is switched off is still used where a plan has no other.
public enum PlannerRule {
    /// Two filters over each other are one.
    MERGE_FILTERS,
    /// Filters go below projections.
    FILTER_BELOW_PROJECTION,
    /// Filters go into joins and through them, and make inner joins or anti-joins of outer ones.
    FILTER_INTO_JOIN,
    /// Filters go below UNION, INTERSECT and EXCEPT.
    FILTER_BELOW_SET_OPERATION,
    /// Filters go below lateral joins, sorts, groupings, windows and DISTINCT.
    TRANSPOSE_FILTERS,
    /// Two projections over each other are one.
    MERGE_PROJECTIONS,
    /// Projections that change nothing go.
    REMOVE_PROJECTIONS,
    /// Projections of tables move above joins.
    PULL_UP_PROJECTIONS,
    /// A constant that a join column equals also filters the other side.
    TRANSITIVE_PREDICATES,
    /// Left joins on a unique key are removed if nothing reads their right side.
    REMOVE_JOINS,
    /// Outer joins, semi-joins and anti-joins are ordered together with inner joins.
    MOVE_OUTER_JOINS,
    /// Lateral subqueries that only filter and project become joins.
    DECORRELATE_LATERALS,
    /// Either side of a join may be the one that is hashed or looked up.
    COMMUTE_JOINS,
    /// Access by a unique key and statements without tables bypass Calcite.
    FAST_PATH,
    /// EXISTS and IN become joins.
    UNNEST_SUBQUERIES,
    /// A correlated subquery that runs often is computed for all rows at once.
    GROUP_SUBQUERIES,
    /// NOT moves into comparisons, `= true` goes, and EXISTS loses its LIMIT, DISTINCT and ORDER BY.
    NORMALIZE_CONDITIONS,
    /// What all sides of an OR ask is asked once, and what they ask of one table is asked of it alone.
    FACTOR_CONDITIONS,
    /// Inner joins are carried out in another order than written.
    REORDER_JOINS,
    /// Equal rows find each other by a hash table.
    HASH_JOIN,
    /// A join compares all pairs of rows, or looks up the matches of each outer row.
    NESTED_LOOP,
    /// Under a LIMIT, a hash join or nested loop with a small inner side keeps the order of its outer side.
    ORDERED_JOIN,
    /// A join whose rows are wanted in the order of its keys merges two ordered inputs.
    MERGE_JOIN,
    /// The right rows of a join are looked up by an index.
    LOOKUP_JOIN,
    /// Join keys pass into joins, groupings and unions, and are looked up in their tables.
    BATCHED_JOIN,
    /// Inheritors and partitions whose CHECK constraints contradict the conditions are not read.
    CONSTRAINT_EXCLUSION,
    /// Tables are read by an index.
    INDEX_ACCESS,
    /// An ordered index gives its order, and is searched also without [#BITMAP_SCAN].
    INDEX_SCAN,
    /// Rows are not fetched if their index entries have all columns that are read.
    INDEX_ONLY_SCAN,
    /// An index is searched by a later column for each value of the earlier ones.
    SKIP_SCAN,
    /// Rows are read by their `ctid`.
    ROW_KEY_ACCESS,
    /// ORDER BY, min and max use the order of an index.
    INDEX_ORDER,
    /// The distinct keys of a small IN or EXISTS subquery are looked up in the outer table.
    COMMUTE_SEMI_JOINS,
    /// Under a LIMIT, rows that come ordered by the first keys of ORDER BY are sorted group by group.
    INCREMENTAL_SORT,
    /// UNION ALL merges ordered branches.
    MERGE_APPEND,
    /// A window uses and keeps an order, and stops at a bound on its row number or rank.
    WINDOW_ORDER,
    /// Subqueries and users' functions in the select list run after ORDER BY and LIMIT.
    POSTPONE_SUBQUERIES,
    /// A sort below a LIMIT keeps only the rows that will be asked for.
    TOP_ROWS,
    /// The gateway looks values up in a hash table of a long list or array.
    HASH_LISTS,
    /// FOR UPDATE locks rows in batches.
    BATCH_LOCKS,
    /// Filters, groups and limits are computed by the regions that hold the rows.
    REGION_WORK,
    /// Tables are read as by PostgreSQL's bitmap scans: by inverted indexes, by unions of indexes,
    /// and by an ordered index whose order is not needed.
    BITMAP_SCAN,
    /// A table is scanned where that is cheaper than an index.
    TABLE_SCAN,
    /// ORDER BY a distance with a LIMIT uses a vector index, whose answer is approximate.
    VECTOR_SEARCH
}
