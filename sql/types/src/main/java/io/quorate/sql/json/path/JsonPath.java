package io.quorate.sql.json.path;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.json.Json;
import io.quorate.sql.pattern.ParsedDateTime;
import io.quorate.sql.regex.CharClasses;
import java.math.BigDecimal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A value of type `jsonpath`. Immutable.
public final class JsonPath {
    /// Computes `left operator right` for `+`, `-`, `*`, `/` and `%`.
    @FunctionalInterface
    public interface Arithmetic {
        BigDecimal compute(char operator, BigDecimal left, BigDecimal right);
    }

    private final boolean strict;
    private final PathNode node;
    private final String text;
    private final boolean usesClasses;
    private final CharClasses classes;

    JsonPath(boolean strict, PathNode node, boolean usesClasses) {
        this.strict = strict;
        this.node = node;
        this.text = PathText.format(strict, node);
        this.usesClasses = usesClasses;
        this.classes = CharClasses.DEFAULT;
    }

    private JsonPath(JsonPath path, CharClasses classes) {
        this.strict = path.strict;
        this.node = path.node;
        this.text = path.text;
        this.usesClasses = path.usesClasses;
        this.classes = classes;
    }

    /// 42601 for what is no path.
    public static JsonPath parse(String text) {
        if (text.isBlank()) {
            throw new QuorateException(
                    ErrorCode.INVALID_TEXT_REPRESENTATION,
                    "invalid input syntax for type jsonpath: \"" + text + "\"");
        }
        return new PathParser(text, true).parse();
    }

    /// Reads back what [#toString] wrote. Released versions read `like_regex` in Java's dialect, so a stored pattern
    /// may be invalid now: that is an error only when it is applied.
    public static JsonPath parseStored(String text) {
        return new PathParser(text, false).parse();
    }

    /// All items that the path leads to. In strict mode what the path expects and is not there is an
    /// error (class 22), in lax mode it is passed over.
    ///
    /// @param variables an object with the values of `$name`, else 22023; null makes all of them null
    /// @param zone null if the result must not depend on the session
    /// @param silent whether an error of the data merely ends the search
    public List<Json> query(
            Json target,
            @Nullable Json variables,
            Arithmetic arithmetic,
            ParsedDateTime.@Nullable LocalZone zone,
            boolean silent) {
        return run(target, variables, arithmetic, zone).query(node, silent);
    }

    /// Whether [#query] finds anything; null after a silenced error. Lax mode stops at the first item, and so meets no
    /// later error.
    public @Nullable Boolean exists(
            Json target,
            @Nullable Json variables,
            Arithmetic arithmetic,
            ParsedDateTime.@Nullable LocalZone zone,
            boolean silent) {
        return run(target, variables, arithmetic, zone).exists(node, silent);
    }

    /// Begins an evaluation, with the parameters of [#query].
    public PathSearch search(
            Json target,
            Json variables,
            Arithmetic arithmetic,
            ParsedDateTime.@Nullable LocalZone zone) {
        return new PathSearch(run(target, variables, arithmetic, zone), node);
    }

    /// False only if the path makes no dates or times.
    public boolean usesDateTimes() {
        return text.contains(".datetime(");
    }

    /// False only if the path means the same under all character classes.
    public boolean usesClasses() {
        return usesClasses;
    }

    /// Returns the path for a search in which `like_regex` has these classes. They are no part of the value.
    public JsonPath with(CharClasses wanted) {
        return usesClasses && wanted != classes ? new JsonPath(this, wanted) : this;
    }

    PathNode node() {
        return node;
    }

    private PathRun run(
            Json target,
            @Nullable Json variables,
            Arithmetic arithmetic,
            ParsedDateTime.@Nullable LocalZone zone) {
        if (variables != null && !(variables instanceof Json.Object)) {
            throw new QuorateException(
                            ErrorCode.INVALID_PARAMETER_VALUE, "\"vars\" argument is not an object")
                    .withDetail(
                            "Jsonpath parameters should be encoded as key-value pairs of \"vars\""
                                    + " object.");
        }
        return new PathRun(strict, target, (Json.Object) variables, arithmetic, zone, classes);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof JsonPath path && text.equals(path.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    /// As PostgreSQL writes it.
    @Override
    public String toString() {
        return text;
    }
}
