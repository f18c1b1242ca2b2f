package io.quorate.common.trace;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import java.util.List;

/// What the handler of a call has collected. It travels with the reply.
///
/// @param lockingTransaction the start timestamp of the last transaction for which it locked or wrote keys; 0 if none
public record TraceReport(
        Breakdown breakdown,
        List<Wait> waits,
        long lockingTransaction,
        List<Span> spans,
        int droppedSpans) {
    public static final Codec<TraceReport> CODEC = Codecs.versioned(1, TraceReport.class);
}
