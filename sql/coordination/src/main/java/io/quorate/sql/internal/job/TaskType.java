package io.quorate.sql.internal.job;

import io.quorate.common.codec.Codec;

/// A kind of task. Its name and codecs are part of the protocol between nodes.
public record TaskType<I, O>(String name, Codec<I> inputs, Codec<O> outputs) {
    /// Runs one task at bulk priority, under a cancellation that the end of its job triggers.
    public interface Handler<I, O> {
        O run(I input, JobResources resources);
    }
}
