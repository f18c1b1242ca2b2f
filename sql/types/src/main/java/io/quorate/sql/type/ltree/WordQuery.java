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
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// A Boolean expression over words, with `!`, `&`, `|` and parentheses: an `ltxtquery` or a `query_int`.
///
/// @param postfix the operators, and a `w` for each word. No method recurses, so any nesting is safe
/// @param words in their order in `postfix`
public record WordQuery<W>(SqlType type, String postfix, List<W> words)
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

    /// Reads a condition on the labels of a path in any position, such as `europe & !(north | east*)`.
    public static WordQuery<LabelPattern> ofLabels(String text) {
        return parse(ExtensionTypes.LTXTQUERY, text, LabelScanner::pattern);
    }

    /// Reads a condition on the elements of an integer array, such as `1 & !(2 | 3)`.
    public static WordQuery<Long> ofIntegers(String text) {
        return parse(ExtensionTypes.QUERY_INT, text, LabelScanner::integer);
    }

    /// The shunting-yard algorithm.
    private static <W> WordQuery<W> parse(
            SqlType type, String text, Function<LabelScanner, W> word) {
        LabelScanner in = new LabelScanner(type, text);
        StringBuilder postfix = new StringBuilder();
        StringBuilder pending = new StringBuilder();
        List<W> words = new ArrayList<>();
        boolean wantsOperand = true;
        for (in.skipSpace(); wantsOperand || !in.isAtEnd(); in.skipSpace()) {
            if (wantsOperand && in.accept('!')) {
                pending.append('!');
            } else if (wantsOperand && in.accept('(')) {
                pending.append('(');
            } else if (wantsOperand) {
                words.add(word.apply(in));
                LabelScanner.requireAtMost(ITEMS_MAX, postfix.length(), type.name() + " items");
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
        LabelScanner.requireAtMost(ITEMS_MAX, postfix.length(), type.name() + " items");
        return new WordQuery<>(type, postfix.toString(), List.copyOf(words));
    }

    /// Moves operators of these kinds from the top of the stack to the output.
    private static void emit(String kinds, StringBuilder pending, StringBuilder postfix) {
        for (int top = pending.length() - 1;
                top >= 0 && kinds.indexOf(pending.charAt(top)) >= 0;
                top--) {
            postfix.append(pending.charAt(top));
            pending.setLength(top);
        }
    }

    /// Whether the expression is true if exactly those words are that the predicate accepts.
    public boolean matches(Predicate<W> isPresent) {
        return fold(isPresent::test, holds -> !holds, Boolean::logicalAnd, Boolean::logicalOr);
    }

    /// Evaluates the expression from its words upwards.
    public <T> T fold(
            Function<W, T> word,
            UnaryOperator<T> not,
            BinaryOperator<T> and,
            BinaryOperator<T> or) {
        Deque<T> stack = new ArrayDeque<>();
        Iterator<W> remaining = words.iterator();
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
    public long heapBytes() {
        return postfix.length()
                + words.stream()
                        .mapToLong(
                                each -> LabelPattern.OVERHEAD_BYTES + 2L * each.toString().length())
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
