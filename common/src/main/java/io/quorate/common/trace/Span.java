package io.quorate.common.trace;

import io.quorate.common.codec.Fixed;
import org.jspecify.annotations.Nullable;

/// One finished piece of work on one node.
///
/// @param id positive, and greater than that of its parent
/// @param parent 0 for a root
/// @param startNanos by the clock of the node whose [SpanBuffer] holds it
public record Span(
        int id,
        int parent,
        int node,
        String name,
        String detail,
        @Fixed long startNanos,
        long nanos,
        @Nullable Wait lockWait) {}
