package io.quorate.sql.bind.scope;

import io.quorate.common.error.ErrorCode;

/// Where an expression stands, and what that allows.
///
/// @param name as messages call it: "aggregate functions are not allowed in `name`"
public record Place(String name, boolean aggregates, boolean sets, boolean windows) {
    public static final Place WHERE = new Place("WHERE", false, false, false);
    public static final Place JOIN = new Place("JOIN conditions", false, false, false);
    public static final Place GROUP_BY = new Place("GROUP BY", false, true, false);
    public static final Place HAVING = new Place("HAVING", true, false, false);
    public static final Place SELECT = new Place("SELECT", true, true, true);
    public static final Place ORDER_BY = new Place("ORDER BY", true, true, true);
    public static final Place LIMIT = new Place("LIMIT", false, false, false);
    public static final Place OFFSET = new Place("OFFSET", false, false, false);
    public static final Place VALUES = new Place("VALUES", false, true, false);
    public static final Place LATERAL =
            new Place("FROM clause of their own query level", false, false, false);
    public static final Place FROM = new Place("functions in FROM", false, true, false);
    public static final Place SAMPLE = new Place("TABLESAMPLE", false, false, false);
    public static final Place UPDATE = new Place("UPDATE", false, false, false);
    public static final Place MERGE_WHEN = new Place("MERGE WHEN conditions", false, false, false);
    public static final Place RETURNING = new Place("RETURNING", false, false, false);
    public static final Place DEFAULT = new Place("DEFAULT expressions", false, false, false);
    public static final Place CHECK = new Place("check constraints", false, false, false);
    public static final Place TRIGGER = new Place("trigger WHEN conditions", false, false, false);
    public static final Place POLICY = new Place("policy expressions", false, false, false);
    public static final Place GENERATED =
            new Place("column generation expressions", false, false, false);
    public static final Place INDEX_PREDICATE = new Place("index predicates", false, false, false);
    public static final Place INDEX = new Place("index expressions", false, false, false);
    public static final Place TRANSFORM = new Place("transform expressions", false, false, false);

    /// The call of a CALL statement, which must be of a procedure.
    public static final Place CALL = new Place("CALL", false, false, false);

    public static final Place CALL_ARGUMENT = new Place("CALL arguments", false, false, false);
    public static final Place AGGREGATE =
            new Place("aggregate function calls", false, false, false);
    public static final Place FILTER = new Place("FILTER", false, false, false);

    /// Aggregates are those of the groups that the window looks at.
    public static final Place WINDOW = new Place("window definitions", true, false, false);

    public static final Place WINDOW_ROWS = new Place("window ROWS", false, false, false);
    public static final Place WINDOW_RANGE = new Place("window RANGE", false, false, false);
    public static final Place WINDOW_GROUPS = new Place("window GROUPS", false, false, false);

    /// Whether it is part of a table's definition, and so about one row and nothing else.
    public boolean isDefinition() {
        return this == DEFAULT
                || this == CHECK
                || this == TRIGGER
                || this == GENERATED
                || this == INDEX
                || this == INDEX_PREDICATE
                || this == TRANSFORM;
    }

    /// Whether a statement needs EXECUTE on the routines that are called here. Plans bind the other definitions of their
    /// tables whether or not they evaluate them, so there the call checks.
    public boolean checksCallsWhenBound() {
        return !isDefinition() || this == DEFAULT;
    }

    void requireAggregates(int position) {
        if (!aggregates) {
            throw Errors.error(
                    ErrorCode.GROUPING_ERROR,
                    equals(AGGREGATE)
                            ? "aggregate function calls cannot be nested"
                            : "aggregate functions are not allowed in " + name,
                    position);
        }
    }
}
