package io.quorate.sql.plpgsql;

import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.nested.Variables;
import io.quorate.sql.plpgsql.syntax.Command;
import io.quorate.sql.plpgsql.syntax.Header;
import io.quorate.sql.plpgsql.syntax.Outline;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A [part][io.quorate.sql.nested.PartSender] of a procedure, as its gateway sends it.
///
/// @param command its number in the body's outline
/// @param rounds the rows of the [Rounds] to run, if the command is a loop that has begun; otherwise empty
record Part(
        Procedure procedure,
        int command,
        Activation.State variables,
        List<OutputColumn> columns,
        List<@Nullable Object[]> rounds) {
    /// All that compiles to the gateway's body, even if the procedure has been replaced since its call.
    record Procedure(
            Header header, String signature, String source, Variables.Precedence precedence) {}

    /// @param rounds how many have begun
    /// @param last the number of the command that ended the part; null if it ran to its end. That is an EXIT, CONTINUE or RETURN that has
    ///     run, a WHILE whose condition was false, or a stop that the gateway has to run
    record Outcome(Activation.State variables, int rounds, @Nullable Integer last) {
        @Nullable Command lastIn(Outline outline) {
            return last == null ? null : outline.command(last);
        }
    }
}
