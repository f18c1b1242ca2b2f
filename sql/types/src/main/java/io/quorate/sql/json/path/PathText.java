package io.quorate.sql.json.path;

import io.quorate.sql.json.Json;
import io.quorate.sql.json.JsonFormat;
import io.quorate.sql.json.path.PathNode.Step;

/// Paths as text, every key in quotes, parentheses where the order of operators needs them.
final class PathText {
    private final StringBuilder out = new StringBuilder();

    private PathText() {}

    static String format(boolean strict, PathNode node) {
        PathText text = new PathText();
        text.out.append(strict ? "strict " : "");
        text.append(node, true);
        return text.out.toString();
    }

    /// How tightly an operator binds.
    private static int priority(PathNode node) {
        return switch (node) {
            case PathNode.Or or -> 0;
            case PathNode.And and -> 1;
            case PathNode.Comparison comparison -> 2;
            case PathNode.StartsWith starts -> 2;
            case PathNode.Arithmetic arithmetic -> arithmetic.operator().isSum() ? 3 : 4;
            case PathNode.Signed signed -> 5;
            default -> 6;
        };
    }

    private void append(PathNode node, boolean parentheses) {
        switch (node) {
            case PathNode.Root root -> out.append('$');
            case PathNode.Current current -> out.append('@');
            case PathNode.Last last -> out.append("last");
            case PathNode.Variable variable -> {
                out.append('$');
                JsonFormat.quote(variable.name(), out);
            }
            case PathNode.Literal literal -> out.append(JsonFormat.format(literal.value()));
            case PathNode.Access access -> {
                if (access.base() instanceof PathNode.Literal(Json.Number number)) {
                    out.append('(').append(JsonFormat.format(number)).append(')');
                } else {
                    append(access.base(), true);
                }
                access.steps().forEach(this::append);
            }
            case PathNode.Arithmetic each ->
                    binary(node, each.left(), each.operator().text(), each.right(), parentheses);
            case PathNode.And each -> binary(node, each.left(), "&&", each.right(), parentheses);
            case PathNode.Or each -> binary(node, each.left(), "||", each.right(), parentheses);
            case PathNode.Comparison each ->
                    binary(node, each.left(), each.comparator().text(), each.right(), parentheses);
            case PathNode.StartsWith each ->
                    binary(node, each.operand(), "starts with", each.prefix(), parentheses);
            case PathNode.Signed signed -> {
                out.append(parentheses ? "(" : "").append(signed.negative() ? '-' : '+');
                append(signed.operand(), priority(signed.operand()) <= priority(node));
                out.append(parentheses ? ")" : "");
            }
            case PathNode.Not not -> wrapped("!(", not.operand(), ")");
            case PathNode.IsUnknown unknown -> wrapped("(", unknown.operand(), ") is unknown");
            case PathNode.Exists exists -> wrapped("exists (", exists.operand(), ")");
            case PathNode.LikeRegex like -> {
                out.append(parentheses ? "(" : "");
                append(like.operand(), priority(like.operand()) <= priority(node));
                JsonFormat.quote(like.regex(), out.append(" like_regex "));
                out.append(like.flags().isEmpty() ? "" : " flag \"" + like.flags() + '"');
                out.append(parentheses ? ")" : "");
            }
        }
    }

    private void wrapped(String before, PathNode node, String behind) {
        out.append(before);
        append(node, false);
        out.append(behind);
    }

    private void binary(
            PathNode node, PathNode left, String operator, PathNode right, boolean parentheses) {
        out.append(parentheses ? "(" : "");
        append(left, priority(left) <= priority(node));
        out.append(' ').append(operator).append(' ');
        append(right, priority(right) <= priority(node));
        out.append(parentheses ? ")" : "");
    }

    private void append(Step step) {
        switch (step) {
            case Step.Member member -> JsonFormat.quote(member.name(), out.append('.'));
            case Step.AnyMember any -> out.append(".*");
            case Step.AnyElement any -> out.append("[*]");
            case Step.AnyDepth depth -> depth(depth);
            case Step.Elements elements -> {
                String before = "[";
                for (Step.Range range : elements.ranges()) {
                    append(range.from(), before);
                    if (range.to() != null) {
                        append(range.to(), " to ");
                    }
                    before = ",";
                }
                out.append(']');
            }
            case Step.Filter filter -> wrapped("?(", filter.condition(), ")");
            case Step.KeyValue _ -> out.append(".keyvalue()");
            case Step.DateTime method -> {
                out.append(".datetime(");
                if (method.template() != null) {
                    JsonFormat.quote(method.template(), out);
                }
                out.append(')');
            }
            case Step.Call call ->
                    out.append('.').append(PathParser.nameOf(call.method())).append("()");
        }
    }

    private void append(PathNode node, String before) {
        out.append(before);
        append(node, false);
    }

    private void depth(Step.AnyDepth depth) {
        out.append(".**");
        if (depth.from() == 0 && depth.to() == Step.AnyDepth.LAST) {
            return;
        }
        out.append('{').append(level(depth.from()));
        if (depth.from() != depth.to()) {
            out.append(" to ").append(level(depth.to()));
        }
        out.append('}');
    }

    private static String level(int level) {
        return level == Step.AnyDepth.LAST ? "last" : Integer.toString(level);
    }
}
