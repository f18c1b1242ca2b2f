package io.quorate.server.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import io.quorate.common.internal.LogText;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;

/// Formats an event as one line that starts with its time. Only a stack trace takes more lines, each indented by a tab,
/// so no message can pass for another event.
public final class TextLayout extends LayoutBase<ILoggingEvent> {
    /// The zone of the times in the log.
    public static final ZoneId ZONE = ZoneId.systemDefault();

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSXXX").withZone(ZONE);

    /// For each cause.
    private static final int FRAMES_MAX = 20;

    @Override
    public String doLayout(ILoggingEvent event) {
        StringBuilder text =
                new StringBuilder(
                        "%s %-5s %s %s\n"
                                .formatted(
                                        time(event),
                                        event.getLevel(),
                                        logger(event),
                                        LogText.oneLine(
                                                String.valueOf(event.getFormattedMessage()))));
        trace(event).forEach(line -> text.append('\t').append(LogText.oneLine(line)).append('\n'));
        return text.toString();
    }

    static String time(ILoggingEvent event) {
        return TIME.format(Instant.ofEpochMilli(event.getTimeStamp()));
    }

    static String logger(ILoggingEvent event) {
        String name = event.getLoggerName();
        return name.substring(name.lastIndexOf('.') + 1);
    }

    /// The lines of the event's stack trace, if it has one.
    static List<String> trace(ILoggingEvent event) {
        List<String> lines = new ArrayList<>();
        int frames = 0;
        for (String line :
                ThrowableProxyUtil.asString(event.getThrowableProxy()).lines().toList()) {
            frames = line.stripLeading().startsWith("at ") ? frames + 1 : 0;
            if (frames <= FRAMES_MAX) {
                lines.add(line.replace("\t", "  "));
            }
        }
        return lines;
    }
}
