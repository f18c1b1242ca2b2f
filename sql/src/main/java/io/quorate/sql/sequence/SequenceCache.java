package io.quorate.sql.sequence;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.SequenceDescriptor;
import java.util.Map;
import java.util.TreeMap;

/// A session's access to sequences. As in PostgreSQL, the values that CACHE preallocates belong to the
/// session, and another session's `setval` does not affect them.
public final class SequenceCache {
    private final Sequences sequences;
    private final Map<Long, Batch> cached = new TreeMap<>();

    /// @param sequence as it was when the values were drawn; ALTER SEQUENCE discards them
    private record Batch(SequenceDescriptor sequence, ValueRange values) {}

    public SequenceCache(Sequences sequences) {
        this.sequences = sequences;
    }

    /// `nextval`; SEQUENCE_LIMIT_EXCEEDED if no value is left.
    ///
    /// @param wanted how many values the caller is certain to take now, this one included
    public long next(SequenceDescriptor sequence, int wanted) {
        Batch batch = cached.remove(sequence.oid());
        ValueRange values =
                batch != null && batch.sequence().equals(sequence)
                        ? batch.values()
                        : sequences.draw(
                                sequence,
                                Math.ceilDiv(wanted, sequence.cache()) * sequence.cache());
        if (values.count() == 0) {
            boolean up = sequence.increment() > 0;
            throw new QuorateException(
                    ErrorCode.SEQUENCE_LIMIT_EXCEEDED,
                    "nextval: reached %s value of sequence \"%s\" (%s)"
                            .formatted(
                                    up ? "maximum" : "minimum",
                                    sequence.name(),
                                    up ? sequence.maximum() : sequence.minimum()));
        }
        if (values.count() > 1) {
            cached.put(
                    sequence.oid(),
                    new Batch(
                            sequence,
                            new ValueRange(
                                    values.first() + sequence.increment(), values.count() - 1)));
        }
        return values.first();
    }

    /// `setval`.
    public void set(SequenceDescriptor sequence, long value, boolean called) {
        if (value < sequence.minimum() || value > sequence.maximum()) {
            throw new QuorateException(
                    ErrorCode.NUMERIC_VALUE_OUT_OF_RANGE,
                    "setval: value %s is out of bounds for sequence \"%s\" (%s..%s)"
                            .formatted(
                                    value,
                                    sequence.name(),
                                    sequence.minimum(),
                                    sequence.maximum()));
        }
        cached.remove(sequence.oid());
        sequences.set(sequence, value, called);
    }

    /// DISCARD SEQUENCES.
    public void clear() {
        cached.clear();
    }
}
