package io.quorate.sql.type.textsearch;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TextSearchTypes;
import io.quorate.sql.type.TypedValue;
import io.quorate.sql.type.ValueSize;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A value of `tsquery`: an immutable tree of terms and operators, or the empty query, which matches nothing.
public final class TsQuery implements TypedValue, ValueSize.Sized {
    public static final int DISTANCE_MAX = 1 << 14;
    public static final int NODES_MAX = 1 << 20;
    public static final TsQuery EMPTY = new TsQuery(List.of(), 0);

    private static final int NODE_BYTES = 64;

    /// Trees can be deep: do not recurse over them, nor call `equals`, `hashCode` or `toString` of an operator.
    public sealed interface Node {}

    /// @param lexeme in UTF-8
    /// @param weights has the bit `1 << weight` of each weight that matches; 0 accepts all
    /// @param prefix whether the term also names the lexemes that start with its own
    public record Term(ByteSlice lexeme, int weights, boolean prefix) implements Node {
        public Term(String lexeme, int weights, boolean prefix) {
            this(ByteSlice.utf8(lexeme), weights, prefix);
        }

        public String text() {
            return lexeme.toUtf8();
        }

        public boolean names(ByteSlice other) {
            return prefix ? other.startsWith(lexeme) : other.equals(lexeme);
        }

        public boolean accepts(int weight) {
            return weights == 0 || (weights >> weight & 1) != 0;
        }
    }

    public record Not(Node operand) implements Node {}

    /// @param distance of a phrase; otherwise 0
    public record Binary(Operator operator, Node left, Node right, int distance) implements Node {
        public static Binary and(Node left, Node right) {
            return new Binary(Operator.AND, left, right, 0);
        }

        public static Binary or(Node left, Node right) {
            return new Binary(Operator.OR, left, right, 0);
        }

        public static Binary phrase(Node left, Node right, int distance) {
            return new Binary(Operator.PHRASE, left, right, distance);
        }
    }

    /// From the one that binds least.
    public enum Operator {
        OR,
        AND,
        PHRASE
    }

    /// Computes a value for each node from the values of its operands, left before right.
    public interface Folder<T> {
        T term(Term term);

        T not(T operand);

        T binary(Operator operator, T left, T right, int distance);
    }

    private final List<Node> postfix;
    private final int operandBytes;
    private final boolean hasPhrase;

    private TsQuery(List<Node> postfix, int operandBytes) {
        this.postfix = postfix;
        this.operandBytes = operandBytes;
        this.hasPhrase =
                postfix.stream()
                        .anyMatch(n -> n instanceof Binary b && b.operator() == Operator.PHRASE);
    }

    /// The query with this root, or the empty one for null. 54000 if a lexeme or the query is too large.
    public static TsQuery of(@Nullable Node root) {
        if (root == null) {
            return EMPTY;
        }
        List<Node> nodes = new ArrayList<>();
        int operandBytes = 0;
        Deque<Node> pending = new ArrayDeque<>();
        pending.push(root);
        while (!pending.isEmpty()) {
            Node node = pending.pop();
            nodes.add(node);
            checkNodes(nodes.size());
            switch (node) {
                case Term term -> {
                    TsVector.checkLexemeBytes(term.lexeme().length());
                    if (operandBytes >= TsVector.DATA_BYTES_MAX) {
                        throw tooLarge("Its lexemes may have 1 MiB together.");
                    }
                    operandBytes += term.lexeme().length() + 1;
                }
                case Not not -> pending.push(not.operand());
                case Binary binary -> {
                    pending.push(binary.left());
                    pending.push(binary.right());
                }
            }
        }
        Collections.reverse(nodes);
        return new TsQuery(List.copyOf(nodes), operandBytes);
    }

    /// Call it while a query grows, for each node. It counts the memory and can be cancelled.
    public static void checkNodes(int count) {
        if (count > NODES_MAX) {
            throw tooLarge("It may have " + NODES_MAX + " lexemes and operators.");
        }
        if (count % 4096 == 0) {
            ValueSize.checkElements(count);
        }
    }

    /// 22023 unless a phrase can have the distance.
    public static int checkDistance(long distance) {
        if (distance < 0 || distance > DISTANCE_MAX) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "distance in phrase operator must be an integer value between zero and "
                            + DISTANCE_MAX
                            + " inclusive");
        }
        return (int) distance;
    }

    public boolean isEmpty() {
        return postfix.isEmpty();
    }

    public boolean hasPhrase() {
        return hasPhrase;
    }

    public @Nullable Node root() {
        return postfix.isEmpty() ? null : postfix.getLast();
    }

    /// All nodes, each after its left and its right operand.
    public List<Node> postfix() {
        return postfix;
    }

    /// The terms from left to right.
    public List<Term> terms() {
        List<Term> terms = new ArrayList<>();
        for (Node node : postfix) {
            if (node instanceof Term term) {
                terms.add(term);
            }
        }
        return terms;
    }

    /// The folder's value for the root. The query must not be empty.
    public <T> T fold(Folder<T> folder) {
        List<T> values = new ArrayList<>();
        for (Node node : postfix) {
            Cancellation.step();
            values.add(
                    switch (node) {
                        case Term term -> folder.term(term);
                        case Not _ -> folder.not(values.removeLast());
                        case Binary binary -> {
                            T right = values.removeLast();
                            T left = values.removeLast();
                            yield folder.binary(binary.operator(), left, right, binary.distance());
                        }
                    });
        }
        return values.getLast();
    }

    /// The bytes of the lexemes, and one more for each.
    int operandBytes() {
        return operandBytes;
    }

    @Override
    public SqlType type() {
        return TextSearchTypes.TSQUERY;
    }

    @Override
    public long heapBytes() {
        return NODE_BYTES * (postfix.size() + 1L) + operandBytes;
    }

    /// Unlike SQL's `=`, this tells weights and prefixes apart.
    @Override
    public boolean equals(@Nullable Object other) {
        if (!(other instanceof TsQuery query) || query.postfix.size() != postfix.size()) {
            return false;
        }
        for (int i = 0; i < postfix.size(); i++) {
            Node theirs = query.postfix.get(i);
            boolean same =
                    switch (postfix.get(i)) {
                        case Term term -> term.equals(theirs);
                        case Not _ -> theirs instanceof Not;
                        case Binary ours ->
                                theirs instanceof Binary binary
                                        && binary.operator() == ours.operator()
                                        && binary.distance() == ours.distance();
                    };
            if (!same) {
                return false;
            }
        }
        return true;
    }

    /// Of the lexemes alone, so that it also suits SQL's `=`.
    @Override
    public int hashCode() {
        int hash = 1;
        for (Node node : postfix) {
            hash = 31 * hash + (node instanceof Term term ? term.lexeme().hashCode() : 0);
        }
        return hash;
    }

    @Override
    public String toString() {
        return TsQueryText.format(this);
    }

    private static QuorateException tooLarge(String detail) {
        return new QuorateException(ErrorCode.PROGRAM_LIMIT_EXCEEDED, "tsquery is too large")
                .withDetail(detail);
    }
}
