package io.quorate.sql.type.textsearch;

import io.quorate.sql.type.textsearch.TsQuery.Binary;
import io.quorate.sql.type.textsearch.TsQuery.Folder;
import io.quorate.sql.type.textsearch.TsQuery.Node;
import io.quorate.sql.type.textsearch.TsQuery.Not;
import io.quorate.sql.type.textsearch.TsQuery.Operator;
import io.quorate.sql.type.textsearch.TsQuery.Term;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The text form of `tsquery`: `'fat':AB & !( 'cat' | 'rat':* ) <2> 'mat'`.
public final class TsQueryText {
    private static final String DELIMITERS = ":!&|()<";

    private TsQueryText() {}

    public static TsQuery parse(String text) {
        return TsQuery.of(parse(text, new Tree()));
    }

    /// Folds the query as it is written, without a limit on its lexemes. Null if the text is blank.
    public static <T> @Nullable T parse(String text, Folder<T> folder) {
        LexemeScanner in = new LexemeScanner(text, "tsquery");
        return in.hasToken() ? new Parser<>(in, folder).parse() : null;
    }

    public static String format(TsQuery query) {
        Node root = query.root();
        if (root == null) {
            return "";
        }
        StringBuilder out = new StringBuilder();
        // Nodes, and the strings between them.
        Deque<Object> pending = new ArrayDeque<>();
        pending.push(root);
        while (!pending.isEmpty()) {
            Object next = pending.pop();
            switch (next) {
                case Term term -> append(term, out);
                case Not not -> {
                    out.append('!');
                    push(not.operand(), not.operand() instanceof Binary, pending);
                }
                case Binary binary -> {
                    int rightOrder = precedence(binary.right(), binary);
                    boolean phrase = binary.operator() == Operator.PHRASE;
                    push(binary.right(), rightOrder < 0 || (rightOrder == 0 && phrase), pending);
                    pending.push(symbol(binary));
                    push(binary.left(), precedence(binary.left(), binary) < 0, pending);
                }
                default -> out.append(next);
            }
        }
        return out.toString();
    }

    /// Negative if the operand binds less than its parent.
    private static int precedence(Node operand, Binary parent) {
        return operand instanceof Binary inner ? inner.operator().compareTo(parent.operator()) : 1;
    }

    private static void push(Node node, boolean parenthesized, Deque<Object> pending) {
        pending.push(parenthesized ? " )" : "");
        pending.push(node);
        pending.push(parenthesized ? "( " : "");
    }

    private static String symbol(Binary binary) {
        return switch (binary.operator()) {
            case OR -> " | ";
            case AND -> " & ";
            case PHRASE -> binary.distance() == 1 ? " <-> " : " <" + binary.distance() + "> ";
        };
    }

    private static void append(Term term, StringBuilder out) {
        LexemeScanner.appendQuoted(term.text(), out);
        if (term.prefix() || term.weights() != 0) {
            out.append(term.prefix() ? ":*" : ":");
        }
        for (int weight = 3; weight >= 0 && term.weights() != 0; weight--) {
            if (term.accepts(weight)) {
                out.append(Positions.letterOf(weight));
            }
        }
    }

    private static final class Tree implements Folder<Node> {
        @Override
        public Node term(Term term) {
            return term;
        }

        @Override
        public Node not(Node operand) {
            return new Not(operand);
        }

        @Override
        public Node binary(Operator operator, Node left, Node right, int distance) {
            return new Binary(operator, left, right, distance);
        }
    }

    /// What waits for the operand to its right.
    private sealed interface Pending {}

    private enum Prefix implements Pending {
        NOT,
        PARENTHESIS
    }

    private record Infix(Operator operator, int distance) implements Pending {}

    /// An operator-precedence parser.
    private static final class Parser<T> {
        private final LexemeScanner in;
        private final Folder<T> folder;
        private final Deque<Pending> pending = new ArrayDeque<>();
        private final List<T> operands = new ArrayList<>();
        private int nodes;

        Parser(LexemeScanner in, Folder<T> folder) {
            this.in = in;
            this.folder = folder;
        }

        T parse() {
            operand();
            while (in.hasToken()) {
                if (in.take(')')) {
                    reduce(Operator.OR);
                    if (pending.poll() == null) {
                        throw in.syntaxError();
                    }
                } else {
                    Infix infix = infix();
                    reduce(infix.operator());
                    pending.push(infix);
                    TsQuery.checkNodes(++nodes);
                    operand();
                }
            }
            reduce(Operator.OR);
            if (!pending.isEmpty()) {
                throw in.syntaxError();
            }
            return operands.getLast();
        }

        private void operand() {
            while (true) {
                if (!in.hasToken()) {
                    throw in.error("no operand in tsquery");
                }
                TsQuery.checkNodes(++nodes);
                if (in.take('!')) {
                    pending.push(Prefix.NOT);
                } else if (in.take('(')) {
                    pending.push(Prefix.PARENTHESIS);
                } else {
                    operands.add(folder.term(term()));
                    return;
                }
            }
        }

        private Term term() {
            if (DELIMITERS.indexOf(in.peek()) >= 0) {
                throw in.syntaxError();
            }
            String lexeme = in.lexeme(DELIMITERS);
            int weights = 0;
            boolean prefix = false;
            if (in.take(':')) {
                for (; in.peek() == '*' || Positions.weightOf(in.peek()) >= 0; in.advance()) {
                    if (in.peek() == '*') {
                        prefix = true;
                    } else {
                        weights |= 1 << Positions.weightOf(in.peek());
                    }
                }
            }
            return new Term(lexeme, weights, prefix);
        }

        private Infix infix() {
            if (in.take('&')) {
                return new Infix(Operator.AND, 0);
            }
            if (in.take('|')) {
                return new Infix(Operator.OR, 0);
            }
            if (in.take('<')) {
                int distance = in.take('-') ? 1 : TsQuery.checkDistance(in.number());
                if (in.take('>') && in.peek() != LexemeScanner.END) {
                    return new Infix(Operator.PHRASE, distance);
                }
            }
            throw in.syntaxError();
        }

        /// Applies the operators since the last open parenthesis that bind at least as much as the given one.
        private void reduce(Operator next) {
            while (true) {
                Pending top = pending.peek();
                if (top == Prefix.NOT) {
                    operands.add(folder.not(operands.removeLast()));
                } else if (top instanceof Infix(Operator operator, int distance)
                        && operator.compareTo(next) >= 0) {
                    T right = operands.removeLast();
                    operands.add(folder.binary(operator, operands.removeLast(), right, distance));
                } else {
                    return;
                }
                pending.pop();
            }
        }
    }
}
