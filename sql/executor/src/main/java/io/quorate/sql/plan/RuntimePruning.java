package io.quorate.sql.plan;

import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.type.SessionFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Tells which partitions one run of a plan needs. Runs with equal outcomes can share a plan that
/// has only those.
///
/// @param statement what the plan was made from, with the same literals left open
public record RuntimePruning(BoundStatement statement, Chooser chooser) {

    /// @param choices comparable by `equals`
    /// @param members how many tables they name
    public record Outcome(List<?> choices, int members) {}

    /// Judges one run.
    public interface Chooser {
        Outcome outcome(@Nullable Object[] parameters, SessionFormat format);
    }
}
