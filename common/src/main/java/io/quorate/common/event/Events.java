package io.quorate.common.event;

import io.quorate.common.env.Env;
import io.quorate.common.metrics.Event;

/// Records a cluster event: `Events.info(env, "backup", "backup 7 is complete")`. Never blocks or fails, and does not log.
///
/// A node keeps few events, so record rare changes of state and nothing per request or per region. Members of `pg_monitor`
/// read the messages: they must not hold values of rows or secrets.
public final class Events {
    private static final int MESSAGE_CHARS_MAX = 1_000;

    private Events() {}

    /// @param kind one lower-case word
    public static void info(Env env, String kind, String message) {
        add(env, false, kind, message);
    }

    /// For an event that may need an operator.
    public static void warning(Env env, String kind, String message) {
        add(env, true, kind, message);
    }

    private static void add(Env env, boolean isWarning, String kind, String message) {
        env.metrics()
                .events()
                .add(
                        new Event(
                                env.clock().wallMillis(),
                                env.node().value(),
                                isWarning,
                                kind,
                                cut(message)));
    }

    private static String cut(String message) {
        return message.codePointCount(0, message.length()) <= MESSAGE_CHARS_MAX
                ? message
                : message.substring(0, message.offsetByCodePoints(0, MESSAGE_CHARS_MAX)) + "…";
    }
}
