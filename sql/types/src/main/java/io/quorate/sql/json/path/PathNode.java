package io.quorate.sql.json.path;

import io.quorate.sql.json.Json;
import io.quorate.sql.regex.Regex;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A part of a path. Expressions answer a sequence of items, predicates true, false or unknown.
sealed interface PathNode {
    sealed interface Expression extends PathNode {}

    sealed interface Predicate extends PathNode {}

    /// `$`.
    record Root() implements Expression {}

    /// `@`, the item that a filter looks at.
    record Current() implements Expression {}

    /// The last place of the array whose subscript this stands in.
    record Last() implements Expression {}

    /// `$name`.
    record Variable(String name) implements Expression {}

    record Literal(Json value) implements Expression {}

    /// @param base a predicate here is a boolean item
    record Access(PathNode base, List<Step> steps) implements Expression {}

    record Arithmetic(Operator operator, Expression left, Expression right) implements Expression {}

    record Signed(boolean negative, Expression operand) implements Expression {}

    enum Operator {
        ADD("+"),
        SUBTRACT("-"),
        MULTIPLY("*"),
        DIVIDE("/"),
        REMAINDER("%");

        private final String text;

        Operator(String text) {
            this.text = text;
        }

        String text() {
            return text;
        }

        boolean isSum() {
            return this == ADD || this == SUBTRACT;
        }
    }

    record And(Predicate left, Predicate right) implements Predicate {}

    record Or(Predicate left, Predicate right) implements Predicate {}

    record Not(Predicate operand) implements Predicate {}

    record IsUnknown(Predicate operand) implements Predicate {}

    record Exists(Expression operand) implements Predicate {}

    record Comparison(Comparator comparator, Expression left, Expression right)
            implements Predicate {}

    enum Comparator {
        EQUAL("=="),
        NOT_EQUAL("!="),
        LESS("<"),
        LESS_OR_EQUAL("<="),
        GREATER(">"),
        GREATER_OR_EQUAL(">=");

        private final String text;

        Comparator(String text) {
            this.text = text;
        }

        String text() {
            return text;
        }

        boolean holds(int order) {
            return switch (this) {
                case EQUAL -> order == 0;
                case NOT_EQUAL -> order != 0;
                case LESS -> order < 0;
                case LESS_OR_EQUAL -> order <= 0;
                case GREATER -> order > 0;
                case GREATER_OR_EQUAL -> order >= 0;
            };
        }
    }

    record StartsWith(Expression operand, Expression prefix) implements Predicate {}

    /// @param flags each once, empty for none
    record LikeRegex(Expression operand, String regex, String flags, Regex pattern)
            implements Predicate {}

    /// What leads from an item to others.
    sealed interface Step {
        record Member(String name) implements Step {}

        /// `.*`.
        record AnyMember() implements Step {}

        /// `.**{from to to}`; [#LAST] for `last`.
        record AnyDepth(int from, int to) implements Step {
            static final int LAST = Integer.MAX_VALUE;
        }

        /// `[*]`.
        record AnyElement() implements Step {}

        /// `[1, 3 to last]`.
        record Elements(List<Range> ranges) implements Step {}

        /// @param to null for a single element
        record Range(Expression from, @Nullable Expression to) {}

        /// `? (…)`.
        record Filter(Predicate condition) implements Step {}

        /// `.datetime()` or `.datetime("template")`.
        record DateTime(@Nullable String template) implements Step {}

        /// `.keyvalue()`.
        record KeyValue() implements Step {}

        /// `.size()`.
        record Call(Method method) implements Step {}
    }

    enum Method {
        TYPE,
        SIZE,
        DOUBLE,
        CEILING,
        FLOOR,
        ABS
    }
}
