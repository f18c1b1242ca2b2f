package io.quorate.common.env;

/// Lengthens timeouts while the cluster's disks or links are slow, so that slow work is not taken for failed work.
///
/// The *slack* is how much longer than usual a replicated write may take. A timeout gains it once for each of its seconds, so
/// nested timeouts keep their order. Nodes measure it independently and it changes at any time: safety must not depend on it.
public final class Slack {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final double SECOND_NANOS = 1e9;
    private static final double WRITES_MAX = 10;

    private static final long SILENT_TRY_NANOS = 200_000_000L;

    private Slack() {}

    /// Zero while disks and links are fast.
    public static long nanos(Env env) {
        return env.metrics().slowness().slackNanos();
    }

    public static long millis(Env env) {
        return nanos(env) / NANOS_PER_MILLI;
    }

    /// The growth of the oracle's window, and so of the jump in time after its failover. The slack allows for three syncs; a fourth
    /// shortens the pause when the log begins a segment.
    public static long oracleWindowMillis(Env env) {
        return millis(env) * 4 / 3;
    }

    /// The timeout plus one to ten times the slack. A timeout that has run out stays so.
    public static long stretch(Env env, long timeoutNanos) {
        long slackNanos = nanos(env);
        if (slackNanos == 0 || timeoutNanos <= 0) {
            return timeoutNanos;
        }
        double writes = Math.clamp(timeoutNanos / SECOND_NANOS, 1, WRITES_MAX);
        return timeoutNanos + Math.min((long) (writes * slackNanos), Long.MAX_VALUE - timeoutNanos);
    }

    public static long stretchMillis(Env env, long timeoutMillis) {
        return stretch(env, timeoutMillis * NANOS_PER_MILLI) / NANOS_PER_MILLI;
    }

    /// As [#stretch] for a call, unless the node has stopped answering.
    public static long stretchFor(Env env, NodeId node, long timeoutNanos) {
        return isSilent(env, node) ? timeoutNanos : stretch(env, timeoutNanos);
    }

    /// The inverse of [#stretchFor]: the timeout for a call that is to end after `totalNanos`. The network stretches every
    /// timeout, so a time that already allows for the slack would otherwise grow with its square.
    public static long unstretchFor(Env env, NodeId node, long totalNanos) {
        long slackNanos = nanos(env);
        if (slackNanos == 0 || totalNanos <= 0 || isSilent(env, node)) {
            return totalNanos;
        }
        double writes = Math.clamp(totalNanos / (SECOND_NANOS + slackNanos), 1, WRITES_MAX);
        return Math.max(1, totalNanos - (long) (writes * slackNanos));
    }

    /// The timeout of a call that can be repeated elsewhere: short if the node has stopped answering.
    public static long shortenIfSilent(Env env, NodeId node, long timeoutNanos) {
        return isSilent(env, node) ? Math.min(timeoutNanos, SILENT_TRY_NANOS) : timeoutNanos;
    }

    private static boolean isSilent(Env env, NodeId node) {
        return env.metrics().slowness().silentNodes().contains(node.value());
    }
}
