package io.quorate.server.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.LayoutBase;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.common.internal.LogText;
import java.math.BigDecimal;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Formats an event as one JSON object on one line.
final class JsonLayout extends LayoutBase<ILoggingEvent> {
    /// A placeholder of a message's template, with its key if it has one.
    private static final Pattern PLACEHOLDER = Pattern.compile("(?:\\b(\\w+)=\"?)?\\{}");

    @Override
    public String doLayout(ILoggingEvent event) {
        ObjectNode line =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("time", TextLayout.time(event))
                        .put("level", event.getLevel().toString())
                        .put("logger", TextLayout.logger(event))
                        .put("message", event.getFormattedMessage());
        addFields(event, line.putObject("fields"));
        if (event.getThrowableProxy() != null) {
            line.put("exception", String.join("\n", TextLayout.trace(event)));
        }
        return LogText.oneLine(line.toString()) + "\n";
    }

    /// Takes the keys from the template, so that no argument can add a field.
    private static void addFields(ILoggingEvent event, ObjectNode fields) {
        Object[] arguments = event.getArgumentArray();
        Matcher placeholder = PLACEHOLDER.matcher(String.valueOf(event.getMessage()));
        for (int i = 0; arguments != null && i < arguments.length && placeholder.find(); i++) {
            String key = placeholder.group(1);
            if (key != null) {
                switch (arguments[i]) {
                    case null -> fields.putNull(key);
                    case LogText(String text) -> fields.put(key, text);
                    case Boolean truth -> fields.put(key, truth);
                    case Integer number -> fields.put(key, number);
                    case Long number -> fields.put(key, number);
                    case BigDecimal number -> fields.put(key, number);
                    default -> fields.put(key, arguments[i].toString());
                }
            }
        }
    }
}
