package io.quorate.sql.session.runner;

import io.quorate.sql.catalog.Schema;
import java.util.function.Supplier;

/// Tries to run one statement on another node.
public interface Forwarding {
    Forwarding NONE = (_, _) -> new RunHere();

    sealed interface Attempt permits ForwardedResult, RunHere {}

    /// The gateway has to run the statement. If a request was sent, nothing is left of it but
    /// sequence values, which the statement will use.
    record RunHere() implements Attempt {}

    /// Notes where the statement's keys are, and sends it there if its [Route] says so.
    Attempt attempt(Schema schema, RowStatement statement);

    /// The statement runs here and is about to return a row, so it can no longer [move][io.quorate.common.error.Restart#NEEDS_LEADER].
    default void keepHere() {}

    /// Its first fetch has ended, in whatever way.
    default void end() {}

    /// Returns the route that [#attempt] would choose first.
    ///
    /// @param onGateway gives the route of a statement that is not sent
    default Route predict(Schema schema, RowStatement statement, Supplier<Route> onGateway) {
        return onGateway.get();
    }
}
