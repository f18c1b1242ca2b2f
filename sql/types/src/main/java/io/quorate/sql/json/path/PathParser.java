package io.quorate.sql.json.path;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.json.Json;
import io.quorate.sql.json.JsonValues;
import io.quorate.sql.json.path.PathNode.Expression;
import io.quorate.sql.json.path.PathNode.Method;
import io.quorate.sql.json.path.PathNode.Predicate;
import io.quorate.sql.json.path.PathNode.Step;
import io.quorate.sql.json.path.PathTokens.Kind;
import io.quorate.sql.regex.CharClasses;
import io.quorate.sql.regex.Regex;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Reads paths by recursive descent, one method for each rank of operators.
final class PathParser {
    private static final int DEPTH_MAX = 500;

    /// Of `like_regex`, in the order in which they are printed.
    private static final String FLAGS = "ismxq";

    /// The item methods of PostgreSQL 17.
    private static final List<String> NEWER_METHODS =
            List.of(
                    "bigint",
                    "boolean",
                    "date",
                    "decimal",
                    "integer",
                    "number",
                    "string",
                    "time",
                    "time_tz",
                    "timestamp",
                    "timestamp_tz");

    private final PathTokens tokens;
    private final boolean checksPatterns;
    private int depth;

    /// How many filters and subscripts are around what is being read.
    private int filters;

    private int subscripts;

    private boolean usesClasses;

    PathParser(String text, boolean checksPatterns) {
        this.checksPatterns = checksPatterns;
        this.tokens = new PathTokens(text);
    }

    JsonPath parse() {
        boolean strict = tokens.skipWord("strict");
        if (!strict) {
            tokens.skipWord("lax");
        }
        PathNode node = or();
        if (tokens.kind() != Kind.END) {
            throw tokens.error();
        }
        return new JsonPath(strict, node, usesClasses);
    }

    static String nameOf(Method method) {
        return method.name().toLowerCase(Locale.ROOT);
    }

    private PathNode or() {
        if (++depth > DEPTH_MAX) {
            throw new QuorateException(
                    ErrorCode.STATEMENT_TOO_COMPLEX, "stack depth limit exceeded");
        }
        PathNode left = and();
        while (left instanceof Predicate predicate && tokens.skipSymbol("||")) {
            left = new PathNode.Or(predicate, predicate(and()));
        }
        depth--;
        return left;
    }

    private PathNode and() {
        PathNode left = condition();
        while (left instanceof Predicate predicate && tokens.skipSymbol("&&")) {
            left = new PathNode.And(predicate, predicate(condition()));
        }
        return left;
    }

    private Predicate predicate(PathNode node) {
        if (node instanceof Predicate predicate) {
            return predicate;
        }
        throw tokens.error();
    }

    private Expression expression(PathNode node) {
        if (node instanceof Expression expression) {
            return expression;
        }
        throw tokens.error();
    }

    private PathNode condition() {
        if (tokens.skipSymbol("!")) {
            if (!tokens.isSymbol("(") && !tokens.isWord("exists")) {
                throw tokens.error();
            }
            return new PathNode.Not(predicate(primary()));
        }
        PathNode left = sum();
        if (!(left instanceof Expression operand)) {
            return left;
        }
        PathNode.Comparator comparator = comparator();
        if (comparator != null) {
            tokens.next();
            return new PathNode.Comparison(comparator, operand, expression(sum()));
        }
        if (tokens.skipWord("starts")) {
            if (!tokens.skipWord("with")) {
                throw tokens.error();
            }
            boolean allowed = tokens.kind() == Kind.STRING || tokens.kind() == Kind.VARIABLE;
            if (!allowed) {
                throw tokens.error();
            }
            return new PathNode.StartsWith(operand, expression(atom()));
        }
        return tokens.skipWord("like_regex") ? likeRegex(operand) : left;
    }

    private PathNode.@Nullable Comparator comparator() {
        if (tokens.isSymbol("<>")) {
            return PathNode.Comparator.NOT_EQUAL;
        }
        for (PathNode.Comparator comparator : PathNode.Comparator.values()) {
            if (tokens.isSymbol(comparator.text())) {
                return comparator;
            }
        }
        return null;
    }

    private PathNode likeRegex(Expression operand) {
        String regex = string();
        String flags = tokens.skipWord("flag") ? string() : "";
        for (int flag : flags.codePoints().toArray()) {
            if (FLAGS.indexOf(flag) < 0) {
                throw new QuorateException(
                                ErrorCode.SYNTAX_ERROR, "invalid input syntax for type jsonpath")
                        .withDetail(
                                "Unrecognized flag character \"%c\" in LIKE_REGEX predicate."
                                        .formatted(flag));
            }
        }
        String each =
                FLAGS.chars()
                        .filter(flag -> flags.indexOf(flag) >= 0)
                        .mapToObj(Character::toString)
                        .collect(Collectors.joining());
        usesClasses |= CharClasses.mayAffect(regex);
        Regex pattern = Regex.ofJsonPath(regex, regexOptions(each));
        return new PathNode.LikeRegex(
                operand, regex, each, checksPatterns ? pattern.checked() : pattern);
    }

    /// The flags are XQuery's: `.` matches a newline only with `s`, and `^` and `$` match at one only with `m`.
    private static String regexOptions(String flags) {
        String ofCase = flags.contains("i") ? "i" : "";
        if (flags.contains("q")) {
            return ofCase + "q";
        }
        if (flags.contains("x")) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "XQuery \"x\" flag (expanded regular expressions) is not implemented");
        }
        if (flags.contains("s")) {
            return ofCase + (flags.contains("m") ? "w" : "s");
        }
        return ofCase + (flags.contains("m") ? "n" : "p");
    }

    private String string() {
        if (tokens.kind() != Kind.STRING) {
            throw tokens.error();
        }
        String string = tokens.text();
        tokens.next();
        return string;
    }

    private PathNode sum() {
        PathNode left = product();
        while (left instanceof Expression && (tokens.isSymbol("+") || tokens.isSymbol("-"))) {
            PathNode.Operator operator =
                    tokens.isSymbol("+") ? PathNode.Operator.ADD : PathNode.Operator.SUBTRACT;
            tokens.next();
            left = new PathNode.Arithmetic(operator, expression(left), expression(product()));
        }
        return left;
    }

    private PathNode product() {
        PathNode left = signed();
        while (left instanceof Expression) {
            PathNode.Operator operator =
                    tokens.isSymbol("*")
                            ? PathNode.Operator.MULTIPLY
                            : tokens.isSymbol("/")
                                    ? PathNode.Operator.DIVIDE
                                    : tokens.isSymbol("%") ? PathNode.Operator.REMAINDER : null;
            if (operator == null) {
                break;
            }
            tokens.next();
            left = new PathNode.Arithmetic(operator, expression(left), expression(signed()));
        }
        return left;
    }

    private PathNode signed() {
        if (tokens.isSymbol("-") || tokens.isSymbol("+")) {
            boolean negative = tokens.isSymbol("-");
            tokens.next();
            Expression operand = expression(signed());
            // A sign before a number is part of it.
            return operand instanceof PathNode.Literal(Json.Number number)
                    ? new PathNode.Literal(
                            negative ? new Json.Number(number.value().negate()) : number)
                    : new PathNode.Signed(negative, operand);
        }
        return accessed(primary());
    }

    /// A value, or something in parentheses.
    private PathNode primary() {
        if (tokens.skipWord("exists")) {
            tokens.expectSymbol("(");
            Expression operand = expression(or());
            tokens.expectSymbol(")");
            return new PathNode.Exists(operand);
        }
        if (!tokens.skipSymbol("(")) {
            return atom();
        }
        PathNode inner = or();
        tokens.expectSymbol(")");
        if (inner instanceof Predicate predicate && tokens.skipWord("is")) {
            if (!tokens.skipWord("unknown")) {
                throw tokens.error();
            }
            return new PathNode.IsUnknown(predicate);
        }
        return inner;
    }

    private PathNode atom() {
        String text = tokens.text();
        PathNode atom =
                switch (tokens.kind()) {
                    case STRING -> new PathNode.Literal(new Json.Text(text));
                    case NUMBER -> new PathNode.Literal(JsonValues.parse(text));
                    case VARIABLE -> new PathNode.Variable(text);
                    case SYMBOL ->
                            text.equals("$")
                                    ? new PathNode.Root()
                                    : text.equals("@") ? new PathNode.Current() : null;
                    case WORD ->
                            switch (text) {
                                case "true", "false", "null" ->
                                        new PathNode.Literal(JsonValues.parse(text));
                                default -> tokens.isWord("last") ? new PathNode.Last() : null;
                            };
                    case END -> null;
                };
        if (atom == null) {
            throw tokens.error();
        }
        refuse(
                atom instanceof PathNode.Last && subscripts == 0,
                "LAST is allowed only in array subscripts");
        refuse(
                atom instanceof PathNode.Current && filters == 0,
                "@ is not allowed in root expressions");
        tokens.next();
        return atom;
    }

    private static void refuse(boolean misplaced, String message) {
        if (misplaced) {
            throw new QuorateException(ErrorCode.SYNTAX_ERROR, message);
        }
    }

    private PathNode accessed(PathNode base) {
        List<Step> steps = new ArrayList<>();
        for (Step step = step(); step != null; step = step()) {
            steps.add(step);
        }
        if (base instanceof PathNode.Access inner) {
            steps.addAll(0, inner.steps());
            return new PathNode.Access(inner.base(), List.copyOf(steps));
        }
        return steps.isEmpty() ? base : new PathNode.Access(base, List.copyOf(steps));
    }

    private @Nullable Step step() {
        if (tokens.skipSymbol(".")) {
            return member();
        }
        if (tokens.skipSymbol("[")) {
            return elements();
        }
        if (tokens.skipSymbol("?")) {
            tokens.expectSymbol("(");
            filters++;
            Predicate condition = predicate(or());
            filters--;
            tokens.expectSymbol(")");
            return new Step.Filter(condition);
        }
        return null;
    }

    private Step member() {
        if (tokens.skipSymbol("*")) {
            return new Step.AnyMember();
        }
        if (tokens.skipSymbol("**")) {
            return anyDepth();
        }
        boolean word = tokens.kind() == Kind.WORD;
        if (!word && tokens.kind() != Kind.STRING) {
            throw tokens.error();
        }
        String name = tokens.text();
        tokens.next();
        if (!word || !tokens.isSymbol("(")) {
            return new Step.Member(name);
        }
        name = name.toLowerCase(Locale.ROOT);
        for (Method method : Method.values()) {
            if (nameOf(method).equals(name)) {
                tokens.next();
                tokens.expectSymbol(")");
                return new Step.Call(method);
            }
        }
        if (name.equals("keyvalue")) {
            tokens.next();
            tokens.expectSymbol(")");
            return new Step.KeyValue();
        }
        if (name.equals("datetime")) {
            tokens.next();
            String template = tokens.kind() == Kind.STRING ? tokens.text() : null;
            if (template != null) {
                tokens.next();
            }
            tokens.expectSymbol(")");
            return new Step.DateTime(template);
        }
        if (NEWER_METHODS.contains(name)) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "jsonpath item method ." + name + "() is not supported");
        }
        throw tokens.error();
    }

    private Step anyDepth() {
        if (!tokens.skipSymbol("{")) {
            return new Step.AnyDepth(0, Step.AnyDepth.LAST);
        }
        int from = level();
        int to = tokens.skipWord("to") ? level() : from;
        tokens.expectSymbol("}");
        return new Step.AnyDepth(from, to);
    }

    private int level() {
        if (tokens.skipWord("last")) {
            return Step.AnyDepth.LAST;
        }
        boolean valid = tokens.kind() == Kind.NUMBER && tokens.text().matches("[0-9]{1,9}");
        if (!valid) {
            throw tokens.error();
        }
        int level = Integer.parseInt(tokens.text());
        tokens.next();
        return level;
    }

    private Step elements() {
        if (tokens.skipSymbol("*")) {
            tokens.expectSymbol("]");
            return new Step.AnyElement();
        }
        List<Step.Range> ranges = new ArrayList<>();
        subscripts++;
        do {
            Expression from = expression(sum());
            Expression to = tokens.skipWord("to") ? expression(sum()) : null;
            ranges.add(new Step.Range(from, to));
        } while (tokens.skipSymbol(","));
        subscripts--;
        tokens.expectSymbol("]");
        return new Step.Elements(List.copyOf(ranges));
    }
}
