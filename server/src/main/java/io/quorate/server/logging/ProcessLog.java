package io.quorate.server.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Changes the level and the format that `logback.xml` has set up.
public final class ProcessLog {
    private final LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    private final Logger quorate = context.getLogger("io.quorate");
    private final @Nullable Level configured = quorate.getLevel();

    /// Writes the samples of slow and failed statements, whatever the level.
    public void showStatementSamples() {
        context.getLogger("io.quorate.statements").setLevel(Level.INFO);
    }

    /// @param level null for the level that the process started with
    public void setLevel(org.slf4j.event.@Nullable Level level) {
        quorate.setLevel(level == null ? configured : Level.toLevel(level.name()));
    }

    /// Writes JSON to standard error from now on. Other text for that stream becomes events of the logger `stderr`.
    public void useJson() {
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(context);
        encoder.setLayout(new JsonLayout());
        encoder.setCharset(StandardCharsets.UTF_8);
        encoder.start();
        OutputStreamAppender<ILoggingEvent> appender = new OutputStreamAppender<>();
        appender.setContext(context);
        appender.setEncoder(encoder);
        appender.setOutputStream(System.err);
        appender.start();
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.detachAndStopAllAppenders();
        root.addAppender(appender);
        System.setErr(
                new PrintStream(
                        new LineEvents(context.getLogger("stderr")), true, StandardCharsets.UTF_8));
    }

    /// Logs each line that is written to it. Its [PrintStream] serializes the calls.
    private static final class LineEvents extends OutputStream {
        private final ByteArrayOutputStream line = new ByteArrayOutputStream();
        private final Logger logger;

        LineEvents(Logger logger) {
            this.logger = logger;
        }

        @Override
        public void write(int next) {
            if (next == '\n') {
                String text = line.toString(StandardCharsets.UTF_8);
                line.reset();
                logger.warn("{}", text);
            } else {
                line.write(next);
            }
        }
    }
}
