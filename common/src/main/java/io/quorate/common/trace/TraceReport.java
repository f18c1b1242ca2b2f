package io.quorate.common.trace;

import io.quorate.common.codec.Added;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the handler of a call has collected. It travels with the reply.
///
/// @param lockingTransaction the start timestamp of the last transaction for which it locked or wrote keys; 0 if none
/// @param blocks null unless the call asked for [TraceLevel#BLOCKS]
public record TraceReport(
        Breakdown breakdown,
        List<Wait> waits,
        long lockingTransaction,
        List<Span> spans,
        int droppedSpans,
        @Added(1) @Nullable BlockReads blocks) {
    public static final Codec<TraceReport> CODEC = Codecs.versioned(1, TraceReport.class);
}
