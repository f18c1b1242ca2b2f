package io.quorate.sql.bind.scope;

import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.function.ResolvedFunction;
import io.quorate.sql.function.ResolvedOperator;
import io.quorate.sql.function.Revisions;
import io.quorate.sql.function.Revisions.Revision;
import io.quorate.sql.function.SqlFunction;
import io.quorate.sql.function.SqlOperator;
import io.quorate.sql.function.resolve.Calls;
import io.quorate.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// Replaces a built-in function or operator by its [variant][Revisions] if the database has the
/// [Difference] that changed it, or has exact locales and the function analyzes text.
///
/// Only the binder reads the database's version of values. Cached plans, fragments on other nodes
/// and index builds evaluate what it has bound, so they cannot disagree.
public record RevisedCalls(Schema schema) {
    /// Any function that stays the same is returned unchanged.
    public ResolvedFunction of(ResolvedFunction resolved) {
        Revision revision = revisionOf(resolved.function());
        return revision == Revision.ORIGINAL ? resolved : variantOf(resolved, revision);
    }

    public SqlFunction of(SqlFunction function) {
        Revision revision = revisionOf(function);
        return revision == Revision.ORIGINAL ? function : Revisions.variant(function, revision);
    }

    public ResolvedOperator of(ResolvedOperator resolved) {
        Revision revision = revisionOf(resolved.operator().function());
        if (revision == Revision.ORIGINAL) {
            return resolved;
        }
        SqlOperator variant = Revisions.variant(resolved.operator(), revision);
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
    public static ResolvedFunction variantOf(ResolvedFunction resolved, Revision revision) {
        SqlFunction variant = Revisions.variant(resolved.function(), revision);
        return new ResolvedFunction(
                variant,
                resolved.argumentTypes(),
                resolved.resultType(),
                Calls.implementation(
                        variant, resolved.argumentTypes(), resolved.resultType(), false));
    }

    private Revision revisionOf(SqlFunction function) {
        Difference difference = differenceOf(function);
        return Revision.of(
                difference != null && schema.has(difference),
                difference == Difference.NEWER_STEMS && schema.hasExactLocales());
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
            case "width_bucket" ->
                    function.argumentTypes().getFirst().sameTypeAs(SqlType.FLOAT8)
                            ? Difference.CLAMPED_BUCKETS
                            : null;
            case "extract", "date_part" ->
                    function.argumentTypes().getLast().sameTypeAs(SqlType.INTERVAL)
                            ? Difference.NEGATIVE_QUARTERS
                            : null;
            case "unaccent" -> Difference.NEWER_UNACCENT;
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
