package io.quorate.sql.inverted.opclass;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.inverted.OperatorClass;
import io.quorate.sql.inverted.TermExtractor;
import io.quorate.sql.inverted.TermQuery;
import io.quorate.sql.inverted.TermSearch;
import io.quorate.sql.type.NetworkTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.network.Inet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// `inet_ops`: the one term of an address is its network. Subnets sort directly after their network, so they are a range,
/// and each supernet is a term. Every search needs a recheck.
final class InetOps implements TermExtractor {
    static final OperatorClass CLASS =
            new OperatorClass(
                    10_017,
                    OperatorClass.GIST,
                    "inet_ops",
                    NetworkTypes.INET,
                    false,
                    null,
                    new InetOps());

    @Override
    public void extract(SqlType type, Object value, Consumer<ByteSlice> terms) {
        terms.accept(termOf((Inet) value));
    }

    @Override
    public @Nullable Strategy strategy(Condition condition) {
        boolean findsLesser = condition.operator().startsWith("<") == condition.indexedOnLeft();
        return switch (condition.operator()) {
            case "=" -> lossy(value -> TermQuery.term(termOf(value)));
            case "<", "<=", ">", ">=" ->
                    lossy(value ->
                            findsLesser
                                    ? TermQuery.range(ByteSlice.EMPTY, termOf(value).successor())
                                    : TermQuery.range(termOf(value), null));
            case "<<", "<<=", ">>", ">>=" ->
                    lossy(findsLesser ? InetOps::subnets : InetOps::supernets);
            case "&&" -> lossy(value -> TermQuery.or(List.of(subnets(value), supernets(value))));
            default -> null;
        };
    }

    private static Strategy lossy(Function<Inet, TermQuery> search) {
        return (argument, _) -> TermSearch.lossy(search.apply((Inet) argument));
    }

    private static TermQuery subnets(Inet value) {
        return TermQuery.range(
                termOf(value), termOf(value.broadcast().withPrefix(value.bits())).successor());
    }

    private static TermQuery supernets(Inet value) {
        return TermQuery.or(
                IntStream.rangeClosed(0, value.prefixBits())
                        .mapToObj(bits -> TermQuery.term(termOf(value.withPrefix(bits))))
                        .toList());
    }

    private static ByteSlice termOf(Inet value) {
        return ScalarTerms.termOf(NetworkTypes.INET, value.network());
    }
}
