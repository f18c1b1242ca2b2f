package io.quorate.sql.textsearch;

import io.quorate.sql.type.textsearch.TsQuery;
import io.quorate.sql.type.textsearch.TsQuery.Binary;
import io.quorate.sql.type.textsearch.TsQuery.Node;
import io.quorate.sql.type.textsearch.TsQuery.Operator;
import io.quorate.sql.type.textsearch.TsQuery.Term;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Replaces the operands of a query by their lexemes. An operand without lexemes disappears with its operator, and a phrase
/// around it keeps the distance between the words that remain.
final class QueryNormalizer implements TsQuery.Folder<QueryNormalizer.Part> {
    private static final Part NOTHING = new Part(null, 0, 0);

    private final Configuration configuration;
    private final Analyzer.Notices notices;
    private final Operator joiner;
    private int nodes;

    /// @param node null if only stop words are left; then both gaps are the width of those
    /// @param gapBefore and `gapAfter`: the distances to the stop words that were dropped from the ends of a phrase
    record Part(@Nullable Node node, int gapBefore, int gapAfter) {}

    private record Word(Term term, int position) {}

    /// @param joiner connects the lexemes of one operand
    QueryNormalizer(Configuration configuration, Analyzer.Notices notices, Operator joiner) {
        this.configuration = configuration;
        this.notices = notices;
        this.joiner = joiner;
    }

    @Override
    public Part term(Term term) {
        return operand(term.text(), term.weights(), term.prefix());
    }

    Part operand(String text, int weights, boolean prefix) {
        List<Word> words = new ArrayList<>();
        new Analyzer(configuration, notices)
                .lexemes(
                        text,
                        (lexeme, position) -> {
                            words.add(
                                    new Word(counted(new Term(lexeme, weights, prefix)), position));
                        });
        Node joined = null;
        int previous = 0;
        for (int i = 0; i < words.size(); ) {
            int position = words.get(i).position();
            // Words share a position only beyond the highest one.
            Node group = words.get(i++).term();
            while (i < words.size() && words.get(i).position() == position) {
                group = counted(Binary.and(group, words.get(i++).term()));
            }
            joined = joined == null ? group : join(joiner, joined, group, position - previous);
            previous = position;
        }
        return joined == null ? NOTHING : new Part(joined, 0, 0);
    }

    @Override
    public Part not(Part operand) {
        Node node = operand.node();
        return node == null
                ? operand
                : new Part(counted(new TsQuery.Not(node)), operand.gapBefore(), operand.gapAfter());
    }

    @Override
    public Part binary(Operator operator, Part left, Part right, int distance) {
        Node first = left.node();
        Node second = right.node();
        if (operator != Operator.PHRASE) {
            if (first != null && second != null) {
                return new Part(join(operator, first, second, 0), 0, 0);
            }
            boolean keepsLeft =
                    first != null || (second == null && left.gapBefore() >= right.gapBefore());
            return keepsLeft ? left : right;
        }
        // No two positions are as far apart as the largest distance, so a larger one means the
        // same.
        int gap = Math.min(left.gapAfter() + distance + right.gapBefore(), TsQuery.DISTANCE_MAX);
        return new Part(
                first == null
                        ? second
                        : second == null ? first : join(operator, first, second, gap),
                first == null ? gap : left.gapBefore(),
                second == null ? gap : right.gapAfter());
    }

    private Node join(Operator operator, Node left, Node right, int distance) {
        return counted(
                new Binary(operator, left, right, operator == Operator.PHRASE ? distance : 0));
    }

    private <N extends Node> N counted(N node) {
        TsQuery.checkNodes(++nodes);
        return node;
    }
}
