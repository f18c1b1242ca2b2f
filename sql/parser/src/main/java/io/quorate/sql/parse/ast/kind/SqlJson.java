package io.quorate.sql.parse.ast.kind;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// The constructors and query functions of SQL/JSON, which are not supported. As in PostgreSQL 15, their names are free for
/// users' functions.
public final class SqlJson {
    private static final Set<String> NAMES =
            Set.of(
                    "json",
                    "json_array",
                    "json_arrayagg",
                    "json_exists",
                    "json_object",
                    "json_objectagg",
                    "json_query",
                    "json_scalar",
                    "json_serialize",
                    "json_table",
                    "json_value");

    private SqlJson() {}

    /// Replaces the error of a call that cannot be parsed or resolved, if it has one of those names.
    public static QuorateException explain(
            QuorateException error, List<String> name, int position) {
        if (name.size() > 1
                || !NAMES.contains(name.getFirst())
                || (error.code() != ErrorCode.SYNTAX_ERROR
                        && error.code() != ErrorCode.UNDEFINED_FUNCTION)) {
            return error;
        }
        return new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "SQL/JSON's "
                                + name.getFirst().toUpperCase(Locale.ROOT)
                                + " is not supported")
                .withHint(
                        "Use json_build_object, json_agg, jsonb_path_query, jsonb_to_recordset or a related function.")
                .withPosition(position);
    }
}
