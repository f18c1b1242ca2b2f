package io.quorate.sql.json.path;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.json.Json;
import io.quorate.sql.pattern.DateReader;
import io.quorate.sql.pattern.ParsedDateTime;
import java.util.IdentityHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The items that `.datetime()` has produced in one evaluation. JSON has no such type, so each is the string that a
/// query would return, and this class knows it by identity.
final class PathDateTimes {
    private static final long ITEM_BYTES = 160;

    private final ParsedDateTime.@Nullable LocalZone zone;
    private @Nullable Map<Json, ParsedDateTime> values;

    PathDateTimes(ParsedDateTime.@Nullable LocalZone zone) {
        this.zone = zone;
    }

    /// @param template null for the ISO formats
    Json parse(Json item, @Nullable String template) {
        if (!(item instanceof Json.Text(String text)) || valueOf(item) != null) {
            throw invalid("jsonpath item method .datetime() can only be applied to a string");
        }
        ParsedDateTime value = template == null ? parseIso(text) : DateReader.exact(text, template);
        return noted(new Json.Text(value.isoText()), value);
    }

    /// Makes this very string, which is in ISO format, a date or time.
    void declare(Json.Text item) {
        noted(item, parseIso(item.value()));
    }

    private Json noted(Json result, ParsedDateTime value) {
        if (values == null) {
            values = new IdentityHashMap<>();
        }
        values.put(result, value);
        StatementMemory.need(ITEM_BYTES * values.size());
        return result;
    }

    /// Null for an item of another type.
    @Nullable ParsedDateTime valueOf(Json item) {
        return values == null ? null : values.get(item);
    }

    /// Null unless both are dates or times that can be compared.
    @Nullable Integer compare(Json left, Json right) {
        ParsedDateTime one = valueOf(left);
        ParsedDateTime other = valueOf(right);
        return one == null || other == null ? null : one.compare(other, zone);
    }

    private static ParsedDateTime parseIso(String text) {
        try {
            return DateReader.exact(text, isoTemplate(text.strip()));
        } catch (QuorateException failure) {
            throw failure.code().isDataException()
                    ? invalid("datetime format is not recognized: \"" + text + "\"")
                            .withHint(
                                    "Use a datetime template argument to specify the input data format.")
                    : failure;
        }
    }

    /// The only ISO template that can fit the text's separators.
    private static String isoTemplate(String text) {
        int colon = text.indexOf(':');
        if (colon < 0) {
            return "yyyy-mm-dd";
        }
        String head = text.substring(0, colon);
        String tail = text.substring(colon);
        String date =
                !head.contains("-") ? "" : head.contains("T") ? "yyyy-mm-dd\"T\"" : "yyyy-mm-dd ";
        int sign = Math.max(tail.indexOf(' '), Math.max(tail.indexOf('+'), tail.indexOf('-')));
        String offset = sign < 0 ? "" : tail.indexOf(':', sign) < 0 ? "TZH" : "TZH:TZM";
        return date + "HH24:MI:SS" + (tail.contains(".") ? ".US" : "") + offset;
    }

    private static QuorateException invalid(String message) {
        return new QuorateException(
                ErrorCode.INVALID_ARGUMENT_FOR_SQL_JSON_DATETIME_FUNCTION, message);
    }
}
