package io.quorate.region.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.limit.Permits;
import io.quorate.common.metrics.Limiter;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionError;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import java.util.concurrent.atomic.AtomicInteger;

/// Limits how many large replies to reads are on their way to one node. Thread-safe.
///
/// A statement can count a value only once it has arrived, and a row that an earlier release wrote may
/// have 16 MiB. So a read needs one of a few permits for a large reply. Without a permit it
/// [declines][RegionCall#declinesLargeReply] one: the region then drops the reply and answers
/// [#DECLINED], and the read queues for a permit.
public final class LargeReplies {
    /// The largest value that needs no permit. It exceeds a piece of a long value.
    public static final int VALUE_BYTES_MAX = 260 << 10;

    public static final RegionError DECLINED =
            new RegionError.ServerBusy("the reply is too large for a read without a permit");

    /// The largest result of a program that needs no permit. Its reader has reserved a page.
    private static final int RESULT_BYTES_MAX = 3 << 20;

    /// The permits that a read may take before it is known to need one.
    private static final int EARLY_PERMITS = 2;

    /// The permits for which declined reads queue.
    private static final int QUEUED_PERMITS = 2;

    /// Every read tries for an early permit, so that takes no lock.
    private final AtomicInteger earlyTaken = new AtomicInteger();

    private final Permits queued;

    public LargeReplies(Env env) {
        queued = new Permits(env, Limiter.LARGE_REPLIES, QUEUED_PERMITS);
    }

    /// Returns whether a request only reads, and may have a large reply.
    public static boolean concerns(RegionRequest request) {
        return request instanceof RegionRequest.Get
                || request instanceof RegionRequest.Scan
                || request instanceof RegionRequest.ScanEach
                || request instanceof RegionRequest.RunProgram;
    }

    public static boolean isLarge(RegionReply reply) {
        if (reply instanceof RegionReply.Values values) {
            for (ByteSlice value : values.values()) {
                if (value != null && value.length() > VALUE_BYTES_MAX) {
                    return true;
                }
            }
        } else if (reply instanceof RegionReply.Rows rows) {
            for (RegionReply.KeyValue row : rows.rows()) {
                if (row.value().length() > VALUE_BYTES_MAX) {
                    return true;
                }
            }
        }
        return reply instanceof RegionReply.ProgramResult made
                && made.result().length() > RESULT_BYTES_MAX;
    }

    /// Takes an early permit if one is free.
    public boolean tryAcquireEarly() {
        int count = earlyTaken.get();
        return count < EARLY_PERMITS && earlyTaken.compareAndSet(count, count + 1);
    }

    public void releaseEarly() {
        earlyTaken.decrementAndGet();
    }

    /// Returns the permits of the reads that a region has declined.
    public Permits queued() {
        return queued;
    }
}
