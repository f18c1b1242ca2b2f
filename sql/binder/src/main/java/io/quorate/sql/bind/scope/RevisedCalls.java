package io.quorate.sql.bind.scope;

import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.function.ResolvedFunction;
import io.quorate.sql.function.ResolvedOperator;
import io.quorate.sql.function.Revisions;
import io.quorate.sql.function.SqlFunction;
import io.quorate.sql.function.SqlOperator;
import io.quorate.sql.function.resolve.Calls;
import io.quorate.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// Replaces a built-in function or operator by its [variant][Revisions] if the database has the
/// [Difference] that changed it.
///
/// Only the binder reads the database's version of values. Cached plans, fragments on other nodes
/// and index builds evaluate what it has bound, so they cannot disagree.
public record RevisedCalls(Schema schema) {
    /// Any function that stays the same is returned unchanged.
    public ResolvedFunction of(ResolvedFunction resolved) {
        return isRevised(resolved.function()) ? variantOf(resolved) : resolved;
    }

    public SqlFunction of(SqlFunction function) {
        return isRevised(function) ? Revisions.variant(function) : function;
    }

    public ResolvedOperator of(ResolvedOperator resolved) {
        if (!isRevised(resolved.operator().function())) {
            return resolved;
        }
        SqlOperator variant = Revisions.variant(resolved.operator());
        return new ResolvedOperator(
                variant,
                resolved.argumentTypes(),
                resolved.resultType(),
                Calls.implementation(
                        variant.function(),
                        resolved.argumentTypes(),
                        resolved.resultType(),
                        false));
    }

    /// Returns the variant of a built-in function that is not variadic.
    public static ResolvedFunction variantOf(ResolvedFunction resolved) {
        SqlFunction variant = Revisions.variant(resolved.function());
        return new ResolvedFunction(
                variant,
                resolved.argumentTypes(),
                resolved.resultType(),
                Calls.implementation(
                        variant, resolved.argumentTypes(), resolved.resultType(), false));
    }

    private boolean isRevised(SqlFunction function) {
        Difference difference = differenceOf(function);
        return difference != null && schema.has(difference);
    }

    /// The name of a user's routine is qualified, so it matches none of these.
    private static @Nullable Difference differenceOf(SqlFunction function) {
        return switch (function.name()) {
            case "pow", "power", "numeric_power" ->
                    function.resultType().sameTypeAs(SqlType.NUMERIC)
                            ? Difference.SIGNIFICANT_POWERS
                            : null;
            case "date_trunc" ->
                    function.oid() == Revisions.ZONED_DATE_TRUNC
                            ? Difference.IMMUTABLE_ZONED_TRUNC
                            : null;
            case "to_tsvector",
                    "json_to_tsvector",
                    "jsonb_to_tsvector",
                    "to_tsquery",
                    "plainto_tsquery",
                    "phraseto_tsquery",
                    "websearch_to_tsquery",
                    "ts_headline",
                    "ts_match_tt",
                    "ts_match_tq",
                    "ts_lexize",
                    "ts_debug" ->
                    Difference.NEWER_STEMS;
            default -> null;
        };
    }
}
