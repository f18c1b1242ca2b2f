package io.quorate.server.cli;

import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.error.QuorateException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.sql.SQLException;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.ParseResult;

/// Tells in a sentence why a command failed; only a bug also logs its stack trace.
final class FailureReport implements IExecutionExceptionHandler {
    @Override
    public int handleExecutionException(
            Exception failure, CommandLine commandLine, ParseResult parsed) {
        commandLine.getErr().println("quorate: " + sentence(failure));
        if (!isExpected(failure)) {
            LoggerFactory.getLogger(FailureReport.class).error("command failed", failure);
        }
        return 1;
    }

    private static boolean isExpected(Exception failure) {
        return failure instanceof QuorateException
                || failure instanceof IllegalStateException
                || failure instanceof IllegalArgumentException
                || failure instanceof IOException
                || failure instanceof UncheckedIOException
                || failure instanceof SQLException
                || failure instanceof CorruptBytes;
    }

    /// What went wrong and, where that is known, what to do.
    static String sentence(Throwable failure) {
        return switch (failure) {
            case QuorateException error ->
                    error.message() + (error.hint() == null ? "" : "\n" + error.hint());
            case UncheckedIOException io when io.getCause() != null -> sentence(io.getCause());
            case NoSuchFileException missing -> missing.getFile() + ": no such file or directory";
            case AccessDeniedException denied -> denied.getFile() + ": permission denied";
            case FileAlreadyExistsException file -> file.getFile() + " is not a directory";
            default -> failure.getMessage() == null ? failure.toString() : failure.getMessage();
        };
    }
}
