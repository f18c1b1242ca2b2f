package io.quorate.common.error;

import io.quorate.common.check.InvariantBroken;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Confines a bug to the statement that met it.
public final class InternalErrors {
    private static final Logger log = LoggerFactory.getLogger(InternalErrors.class);

    /// Marks an error that unwinds the threads of a stopped node, in a process that goes on.
    public interface NodeStop {}

    private InternalErrors() {}

    /// The error that a statement ends with. Anything unexpected is logged and becomes XX000, so a failure that
    /// passes several threads is logged once. Rethrows a [fatal][#rethrowIfFatal] failure.
    public static QuorateException ofStatement(Throwable failure) {
        rethrowIfFatal(failure);
        return switch (failure) {
            case QuorateException expected -> expected;
            case NodeStop _ ->
                    new QuorateException(ErrorCode.ADMIN_SHUTDOWN, "the node has stopped");
            case StackOverflowError _ -> {
                log.warn("a statement is nested too deeply", failure);
                yield new QuorateException(
                                ErrorCode.STATEMENT_TOO_COMPLEX, "stack depth limit exceeded")
                        .withDetail("The statement nests its expressions or queries too deeply.");
            }
            default -> {
                log.error("statement failed with an internal error", failure);
                yield new QuorateException(
                        ErrorCode.INTERNAL_ERROR, "internal error: " + failure, failure);
            }
        };
    }

    /// The SQLSTATE that [#ofStatement] will give the failure.
    public static String sqlStateOf(Throwable failure) {
        return switch (failure) {
            case QuorateException expected -> expected.sqlState();
            case NodeStop _ -> ErrorCode.ADMIN_SHUTDOWN.sqlState();
            case StackOverflowError _ -> ErrorCode.STATEMENT_TOO_COMPLEX.sqlState();
            default -> ErrorCode.INTERNAL_ERROR.sqlState();
        };
    }

    /// False for what a statement may run into by itself.
    public static boolean isBug(Throwable failure) {
        return !(failure instanceof QuorateException || failure instanceof StackOverflowError);
    }

    /// Describes a bug for the gateway, which logs it once however many parts of the query met it. Rethrows a
    /// [fatal][#rethrowIfFatal] failure.
    public static String trace(Throwable failure) {
        rethrowIfFatal(failure);
        StringWriter text = new StringWriter();
        failure.printStackTrace(new PrintWriter(text));
        return text.toString();
    }

    /// What the gateway throws for a [#trace].
    public static RuntimeException ofTrace(String trace) {
        return new IllegalStateException(
                "a part of the query failed: " + trace.lines().findFirst().orElse(""),
                new RuntimeException(trace));
    }

    /// Lets a broken invariant of replicated or stored state travel on to the end of its thread, which stops the node.
    public static void rethrowIfFatal(Throwable failure) {
        if (failure instanceof InvariantBroken broken && broken.isFatal()) {
            throw broken;
        }
    }
}
