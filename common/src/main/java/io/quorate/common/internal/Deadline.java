package io.quorate.common.internal;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Slack;

/// When to give up, by the node's own clock.
public record Deadline(Env env, long atNanos) {
    /// For work that may wait for a disk or another node, and so gets [Slack].
    public static Deadline in(Env env, long nanos) {
        return exactlyIn(env, Slack.stretch(env, nanos));
    }

    public static Deadline exactlyIn(Env env, long nanos) {
        return new Deadline(env, env.clock().nanos() + nanos);
    }

    /// Zero once it passed, or the work was cancelled.
    public long leftNanos() {
        return Cancellation.isWanted() ? 0 : Math.max(0, atNanos - env.clock().nanos());
    }
}
