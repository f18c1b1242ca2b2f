package io.quorate.sql.function.textsearch;

import static io.quorate.sql.function.registry.Args.longAt;
import static io.quorate.sql.function.registry.Args.present;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.function.registry.Comparisons;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TextSearchTypes;
import io.quorate.sql.type.textsearch.TsQuery;
import io.quorate.sql.type.textsearch.TsQuery.Binary;
import io.quorate.sql.type.textsearch.TsQuery.Node;
import io.quorate.sql.type.textsearch.TsQuery.Not;
import io.quorate.sql.type.textsearch.TsQuery.Operator;
import io.quorate.sql.type.textsearch.TsQuery.Term;
import io.quorate.sql.type.textsearch.TsQueryText;
import io.quorate.sql.type.value.Datums;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Operators and functions of `tsquery`.
public final class TsQueryFunctions {
    private TsQueryFunctions() {}

    public static void register(Registry registry) {
        SqlType type = TextSearchTypes.TSQUERY;
        Comparisons.all(registry, "tsquery_%s", type);
        registry.function(
                "tsquery_cmp",
                (c, a) ->
                        (long) Integer.signum(Datums.compare(type, present(a, 0), present(a, 1))));
        registry.function("tsquery_and", (c, a) -> join(Operator.AND, a, 0));
        registry.function("tsquery_or", (c, a) -> join(Operator.OR, a, 0));
        registry.function("tsquery_phrase", (c, a) -> join(Operator.PHRASE, a, 1));
        registry.function(
                "tsquery_phrase_distance",
                (c, a) -> join(Operator.PHRASE, a, TsQuery.checkDistance(longAt(a, 2))));
        registry.function(
                "tsquery_not",
                (c, a) -> {
                    Node root = queryAt(a, 0).root();
                    return root == null ? TsQuery.EMPTY : TsQuery.of(new Not(root));
                });
        registry.function("tsquery_numnode", (c, a) -> (long) queryAt(a, 0).postfix().size());
        registry.function("tsquerytree", (c, a) -> indexable(queryAt(a, 0)));
        registry.function("tsq_mcontains", (c, a) -> lexemes(a, 0).containsAll(lexemes(a, 1)));
        registry.function("tsq_mcontained", (c, a) -> lexemes(a, 1).containsAll(lexemes(a, 0)));
    }

    static TsQuery queryAt(@Nullable Object[] arguments, int index) {
        return (TsQuery) present(arguments, index);
    }

    private static TsQuery join(Operator operator, @Nullable Object[] arguments, int distance) {
        Node left = queryAt(arguments, 0).root();
        Node right = queryAt(arguments, 1).root();
        if (left == null || right == null) {
            return queryAt(arguments, left == null ? 1 : 0);
        }
        return TsQuery.of(new Binary(operator, left, right, distance));
    }

    private static Set<ByteSlice> lexemes(@Nullable Object[] arguments, int index) {
        return queryAt(arguments, index).terms().stream()
                .map(Term::lexeme)
                .collect(Collectors.toSet());
    }

    /// The query without its negations, or `T` if nothing remains.
    private static String indexable(TsQuery query) {
        return query.isEmpty()
                ? ""
                : query.fold(new WithoutNegations())
                        .map(root -> TsQueryText.format(TsQuery.of(root)))
                        .orElse("T");
    }

    private static final class WithoutNegations implements TsQuery.Folder<Optional<Node>> {
        @Override
        public Optional<Node> term(Term term) {
            return Optional.of(term);
        }

        @Override
        public Optional<Node> not(Optional<Node> operand) {
            return Optional.empty();
        }

        @Override
        public Optional<Node> binary(
                Operator operator, Optional<Node> left, Optional<Node> right, int distance) {
            if (left.isPresent() && right.isPresent()) {
                return Optional.of(new Binary(operator, left.get(), right.get(), distance));
            }
            return operator == Operator.OR ? Optional.empty() : left.or(() -> right);
        }
    }
}
