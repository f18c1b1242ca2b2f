package io.quorate.sql.algebra;

import io.quorate.sql.function.ResolvedWindow;
import io.quorate.sql.function.WindowFunction;
import io.quorate.sql.function.Windowed;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A window function, or an aggregate over the rows of a frame.
///
/// @param arguments over the input's row
/// @param filter which rows an aggregate counts; null for all
public record WindowCall(
        Windowed resolved, List<Expr> arguments, @Nullable Expr filter, WindowFrame frame) {

    public SqlType type() {
        return resolved.resultType();
    }

    public String name() {
        return resolved.function().name();
    }

    /// Whether its value for a row is known from the rows up to its last peer, or up to a fixed number of rows behind it.
    public boolean looksNearby() {
        if (children().stream().anyMatch(Exprs::hasSideEffects)) {
            return false;
        }
        return switch (kind()) {
            case ROW_NUMBER, RANK, DENSE_RANK -> true;
            case LAG, LEAD -> arguments.size() < 2 || EqualityList.isFixed(arguments.get(1));
            case PERCENT_RANK, CUME_DIST, NTILE -> false;
            case FIRST_VALUE, LAST_VALUE, NTH_VALUE -> frame.endsNearby();
            case null -> frame.endsNearby();
        };
    }

    /// Whether it is a row number or rank, which never falls within a partition.
    public boolean isRanking() {
        return kind() == WindowFunction.Kind.ROW_NUMBER
                || kind() == WindowFunction.Kind.RANK
                || kind() == WindowFunction.Kind.DENSE_RANK;
    }

    /// Null for an aggregate.
    public WindowFunction.@Nullable Kind kind() {
        return resolved instanceof ResolvedWindow window ? window.function().kind() : null;
    }

    /// Arguments, filter and the frame's offsets.
    public List<Expr> children() {
        List<Expr> children = new ArrayList<>(arguments);
        if (filter != null) {
            children.add(filter);
        }
        children.addAll(frame.children());
        return children;
    }

    public WindowCall withChildren(List<Expr> children) {
        int count = arguments.size();
        int afterFilter = filter == null ? count : count + 1;
        return new WindowCall(
                resolved,
                List.copyOf(children.subList(0, count)),
                filter == null ? null : children.get(count),
                frame.withChildren(children.subList(afterFilter, children.size())));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof WindowCall that
                && resolved.function().oid() == that.resolved.function().oid()
                && name().equals(that.name())
                && type().equals(that.type())
                && arguments.equals(that.arguments)
                && Objects.equals(filter, that.filter)
                && frame.equals(that.frame);
    }

    @Override
    public int hashCode() {
        return Objects.hash(resolved.function().oid(), arguments, frame);
    }
}
