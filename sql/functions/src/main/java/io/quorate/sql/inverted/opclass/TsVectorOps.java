package io.quorate.sql.inverted.opclass;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.inverted.OperatorClass;
import io.quorate.sql.inverted.TermExtractor;
import io.quorate.sql.inverted.TermQuery;
import io.quorate.sql.inverted.TermSearch;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TextSearchTypes;
import io.quorate.sql.type.textsearch.TsQuery;
import io.quorate.sql.type.textsearch.TsQuery.Operator;
import io.quorate.sql.type.textsearch.TsQuery.Term;
import io.quorate.sql.type.textsearch.TsVector;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// `tsvector_ops`. The terms are the lexemes, so weights, phrases and negations need a recheck.
final class TsVectorOps implements TermExtractor {
    private static final Set<String> OPERATORS = Set.of("@@", "@@@");

    /// How often AND and OR may alternate. The index is not asked about deeper parts.
    private static final int DEPTH_MAX = 64;

    static List<OperatorClass> classes() {
        return List.of(named(10_073, OperatorClass.GIN), named(10_072, OperatorClass.GIST));
    }

    private static OperatorClass named(int oid, String method) {
        return new OperatorClass(
                oid,
                method,
                "tsvector_ops",
                TextSearchTypes.TSVECTOR,
                true,
                null,
                new TsVectorOps());
    }

    @Override
    public void extract(SqlType type, Object value, Consumer<ByteSlice> terms) {
        TsVector vector = (TsVector) value;
        for (int i = 0; i < vector.size(); i++) {
            terms.accept(vector.lexemeBytes(i));
        }
    }

    @Override
    public @Nullable Strategy strategy(Condition condition) {
        return OPERATORS.contains(condition.operator())
                        && condition.argumentType().sameTypeAs(TextSearchTypes.TSQUERY)
                ? (argument, _) -> search((TsQuery) argument)
                : null;
    }

    private static TermSearch search(TsQuery query) {
        if (query.isEmpty()) {
            return TermSearch.NOTHING;
        }
        Junction root = query.fold(new Translation());
        return new TermSearch(root.query(), root.isExact);
    }

    /// An AND or OR that still takes operands, so that a long chain is translated in linear time.
    private static final class Junction {
        final boolean isOr;
        final List<TermQuery> operands = new ArrayList<>();
        boolean isExact;
        int depth;

        Junction(boolean isOr, TermQuery operand, boolean isExact, int depth) {
            this.isOr = isOr;
            operands.add(depth > DEPTH_MAX ? TermQuery.ALL : operand);
            this.isExact = isExact && depth <= DEPTH_MAX;
            this.depth = depth > DEPTH_MAX ? 0 : depth;
        }

        Junction as(boolean or) {
            return or == isOr ? this : new Junction(or, query(), isExact, depth + 1);
        }

        TermQuery query() {
            return isOr ? TermQuery.or(operands) : TermQuery.and(operands);
        }
    }

    private static final class Translation implements TsQuery.Folder<Junction> {
        @Override
        public Junction term(Term term) {
            ByteSlice lexeme = term.lexeme();
            TermQuery query = term.prefix() ? TermQuery.prefix(lexeme) : TermQuery.term(lexeme);
            return new Junction(false, query, term.weights() == 0, 0);
        }

        @Override
        public Junction not(Junction operand) {
            return new Junction(false, TermQuery.ALL, false, 0);
        }

        @Override
        public Junction binary(Operator operator, Junction left, Junction right, int distance) {
            Junction a = left.as(operator == Operator.OR);
            Junction b = right.as(operator == Operator.OR);
            boolean isLeftLonger = a.operands.size() >= b.operands.size();
            Junction longer = isLeftLonger ? a : b;
            longer.operands.addAll(isLeftLonger ? b.operands : a.operands);
            longer.isExact = a.isExact && b.isExact && operator != Operator.PHRASE;
            longer.depth = Math.max(a.depth, b.depth);
            return longer;
        }
    }
}
