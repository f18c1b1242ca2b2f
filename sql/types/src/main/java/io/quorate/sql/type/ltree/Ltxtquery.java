package io.quorate.sql.type.ltree;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedValue;
import io.quorate.sql.type.ValueSize;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// A Boolean condition on the labels of a path in any position, such as `europe & !(north | east*)`.
///
/// @param postfix the operators `!`, `&` and `|`, and a `w` for each word. No method recurses, so any nesting is safe
/// @param words in their order in `postfix`
public record Ltxtquery(String postfix, List<LabelPattern> words)
        implements TypedValue, ValueSize.Sized {
    private static final int ITEMS_MAX = 10_000;
    private static final char WORD = 'w';

    /// The text of a subexpression, and its outermost operator.
    private record Printed(String text, char operator) {
        String operand() {
            return operator == '|' ? "( " + text + " )" : text;
        }

        Printed negated() {
            return new Printed(operator == WORD ? "!" + text : "!( " + text + " )", '!');
        }

        Printed joined(char by, Printed right) {
            return new Printed(operand() + " " + by + " " + right.operand(), by);
        }
    }

    /// The shunting-yard algorithm.
    public static Ltxtquery parse(String text) {
        LabelScanner in = new LabelScanner(ExtensionTypes.LTXTQUERY, text);
        StringBuilder postfix = new StringBuilder();
        StringBuilder pending = new StringBuilder();
        List<LabelPattern> words = new ArrayList<>();
        boolean wantsOperand = true;
        for (in.skipSpace(); wantsOperand || !in.isAtEnd(); in.skipSpace()) {
            if (wantsOperand && in.accept('!')) {
                pending.append('!');
            } else if (wantsOperand && in.accept('(')) {
                pending.append('(');
            } else if (wantsOperand) {
                words.add(in.pattern());
                emit("!&", pending, postfix.append(WORD));
                wantsOperand = false;
            } else if (in.accept('&')) {
                pending.append('&');
                wantsOperand = true;
            } else if (in.accept('|')) {
                emit("|", pending, postfix);
                pending.append('|');
                wantsOperand = true;
            } else {
                emit("|", pending, postfix);
                if (pending.isEmpty() || !in.accept(')')) {
                    throw in.syntaxError();
                }
                pending.setLength(pending.length() - 1);
                emit("!&", pending, postfix);
            }
        }
        emit("|", pending, postfix);
        if (!pending.isEmpty()) {
            throw in.syntaxError();
        }
        return new Ltxtquery(postfix.toString(), List.copyOf(words));
    }

    /// Moves operators of these kinds from the top of the stack to the output.
    private static void emit(String kinds, StringBuilder pending, StringBuilder postfix) {
        for (int top = pending.length() - 1;
                top >= 0 && kinds.indexOf(pending.charAt(top)) >= 0;
                top--) {
            postfix.append(pending.charAt(top));
            pending.setLength(top);
        }
        LabelScanner.requireAtMost(ITEMS_MAX, postfix.length(), "ltxtquery items");
    }

    public boolean matches(Ltree path) {
        return fold(
                word -> path.labels().stream().anyMatch(word::matches),
                holds -> !holds,
                Boolean::logicalAnd,
                Boolean::logicalOr);
    }

    /// Evaluates the expression from its words upwards.
    public <T> T fold(
            Function<LabelPattern, T> word,
            UnaryOperator<T> not,
            BinaryOperator<T> and,
            BinaryOperator<T> or) {
        Deque<T> stack = new ArrayDeque<>();
        Iterator<LabelPattern> remaining = words.iterator();
        for (int i = 0; i < postfix.length(); i++) {
            Cancellation.step();
            char item = postfix.charAt(i);
            if (item == WORD) {
                stack.push(word.apply(remaining.next()));
            } else if (item == '!') {
                stack.push(not.apply(stack.pop()));
            } else {
                T right = stack.pop();
                stack.push((item == '&' ? and : or).apply(stack.pop(), right));
            }
        }
        return stack.pop();
    }

    @Override
    public SqlType type() {
        return ExtensionTypes.LTXTQUERY;
    }

    @Override
    public long heapBytes() {
        return postfix.length()
                + words.stream()
                        .mapToLong(each -> LabelPattern.OVERHEAD_BYTES + 2L * each.text().length())
                        .sum();
    }

    @Override
    public String toString() {
        return fold(
                        word -> new Printed(word.toString(), WORD),
                        Printed::negated,
                        (left, right) -> left.joined('&', right),
                        (left, right) -> left.joined('|', right))
                .text();
    }
}
