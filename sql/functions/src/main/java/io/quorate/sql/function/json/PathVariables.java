package io.quorate.sql.function.json;

import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.registry.Args;
import io.quorate.sql.json.Json;
import io.quorate.sql.json.path.JsonPath;
import io.quorate.sql.json.path.PathSearch;
import io.quorate.sql.pattern.ParsedDateTime;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeCategory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The values of a PASSING clause.
///
/// @param dateTimes those members of `object` that stand for dates and times
record PathVariables(Json object, List<Json.Text> dateTimes) {
    private static final PathVariables NONE = new PathVariables(Json.of(Map.of()), List.of());

    /// Reads names and values in turn, from the argument `first` on.
    static PathVariables of(
            List<SqlType> types, @Nullable Object[] arguments, int first, SessionFormat format) {
        if (first == arguments.length) {
            return NONE;
        }
        Map<String, Json> members = new LinkedHashMap<>();
        List<Json.Text> dateTimes = new ArrayList<>();
        for (int i = first; i < arguments.length; i += 2) {
            SqlType type = types.get(i + 1);
            Json value = new ToJson(format).value(type, arguments[i + 1]);
            members.putIfAbsent(Args.textAt(arguments, i), value);
            if (type.category() == TypeCategory.DATE_TIME && value instanceof Json.Text text) {
                dateTimes.add(text);
            }
        }
        return new PathVariables(Json.of(members), dateTimes);
    }

    /// Asks the session for its time zone only if dates or times may occur.
    PathSearch search(JsonPath path, Json document, CallContext context) {
        ParsedDateTime.LocalZone zone =
                path.usesDateTimes() || !dateTimes.isEmpty()
                        ? new ParsedDateTime.LocalZone(
                                context.format().zone(), context.transactionMicros())
                        : null;
        PathSearch search = path.search(document, object, JsonPathFunctions::compute, zone);
        dateTimes.forEach(search::declareDateTime);
        return search;
    }
}
