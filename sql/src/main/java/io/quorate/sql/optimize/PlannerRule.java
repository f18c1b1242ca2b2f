package io.quorate.sql.optimize;

import java.util.EnumSet;
import java.util.Set;

/// What the planner does for speed alone. No answer depends on any of these: a [Planner] can be made
/// that goes without some of them, which is how that is tested.
public enum PlannerRule {
    /// Two filters over each other are one.
    MERGE_FILTERS,
    /// Filters go below projections.
    FILTER_BELOW_PROJECTION,
    /// Filters go into joins and through them, and make inner joins of outer ones.
    FILTER_INTO_JOIN,
    /// Filters on grouping columns go below the grouping.
    FILTER_BELOW_GROUPING,
    /// Filters go below UNION, INTERSECT and EXCEPT.
    FILTER_BELOW_SET_OPERATION,
    /// Filters go below lateral joins, sorts, windows and DISTINCT.
    TRANSPOSE_FILTERS,
    /// Two projections over each other are one.
    MERGE_PROJECTIONS,
    /// Projections that change nothing go.
    REMOVE_PROJECTIONS,
    /// EXISTS and IN become joins.
    UNNEST_SUBQUERIES,
    /// A correlated subquery that runs often is computed for all rows at once.
    GROUP_SUBQUERIES,
    /// What all sides of an OR ask is asked once, and what they ask of one table is asked of it alone.
    FACTOR_CONDITIONS,
    /// Inner joins are carried out in another order than written.
    REORDER_JOINS,
    /// Equal rows find each other by a hash table.
    HASH_JOIN,
    /// The right rows of a join are looked up by an index.
    LOOKUP_JOIN,
    /// Tables are read by an index.
    INDEX_ACCESS,
    /// ORDER BY, min and max use the order of an index.
    INDEX_ORDER,
    /// The distinct keys of a small IN or EXISTS subquery are looked up in the outer table.
    COMMUTE_SEMI_JOINS,
    /// A sort below a LIMIT keeps only the rows that will be asked for.
    TOP_ROWS,
    /// Filters, groups and limits are computed by the regions that hold the rows.
    REGION_WORK;

    static Set<PlannerRule> all() {
        return EnumSet.allOf(PlannerRule.class);
    }
}
