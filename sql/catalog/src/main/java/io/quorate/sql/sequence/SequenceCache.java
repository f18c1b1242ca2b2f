package io.quorate.sql.sequence;

import io.quorate.common.codec.Fixed;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/// A session's access to sequences. As in PostgreSQL, the values that CACHE preallocates belong to the
/// session, and another session's `setval` does not affect them. It also holds values that were drawn for a statement
/// that has yet to run on this node.
///
/// Without CACHE, values follow the order of the calls in the whole cluster. A value that was [put back][#putBack] is
/// therefore used only while no other session has drawn a later one, perhaps under a row lock that this session now holds.
public final class SequenceCache {
    private final Sequences sequences;
    private final BooleanSupplier isInRoutine;
    private final Map<Long, Batch> cached = new TreeMap<>();

    /// Consecutive values of the sequence with this oid.
    public record Values(long oid, @Fixed long first, long count) {}

    /// @param sequence as it was when the values were drawn; ALTER SEQUENCE discards them
    /// @param ranges not empty
    /// @param ready how many values can be used without asking whether they are the newest
    private record Batch(SequenceDescriptor sequence, Deque<ValueRange> ranges, long ready) {}

    /// @param isInRoutine whether the session is running a function, procedure or trigger
    public SequenceCache(Sequences sequences, BooleanSupplier isInRoutine) {
        this.sequences = sequences;
        this.isInRoutine = isInRoutine;
    }

    public boolean has(SequenceDescriptor sequence) {
        Batch batch = cached.get(sequence.oid());
        return batch != null && batch.sequence().equals(sequence);
    }

    /// `nextval`; SEQUENCE_LIMIT_EXCEEDED if no value is left.
    ///
    /// @param wanted how many values the caller is certain to take now, this one included
    public long next(SequenceDescriptor sequence, int wanted) {
        Batch batch = cached.remove(sequence.oid());
        if (batch != null && batch.sequence().equals(sequence) && batch.ready() == 0) {
            batch =
                    sequence.cache() > 1 || isNewest(batch)
                            ? new Batch(sequence, batch.ranges(), wanted)
                            : null;
        }
        if (batch == null || !batch.sequence().equals(sequence)) {
            batch = new Batch(sequence, new ArrayDeque<>(1), wanted);
            batch.ranges().add(draw(sequence, wanted));
        }
        ValueRange values = batch.ranges().removeFirst();
        if (values.count() > 1) {
            batch.ranges()
                    .addFirst(
                            new ValueRange(
                                    values.first() + sequence.increment(), values.count() - 1));
        }
        if (!batch.ranges().isEmpty()) {
            cached.put(sequence.oid(), new Batch(sequence, batch.ranges(), batch.ready() - 1));
        }
        return values.first();
    }

    /// Whether the values are consecutive, and the last that the sequence has served.
    private boolean isNewest(Batch batch) {
        long count = batch.ranges().stream().mapToLong(ValueRange::count).sum();
        return sequences.isLast(
                batch.sequence(),
                batch.ranges().getFirst().first() + (count - 1) * batch.sequence().increment(),
                isInRoutine.getAsBoolean());
    }

    /// Lets all values be used without that check. For statements whose values were drawn together, in their order.
    public void markReady() {
        cached.replaceAll(
                (_, batch) -> new Batch(batch.sequence(), batch.ranges(), Long.MAX_VALUE));
    }

    private ValueRange draw(SequenceDescriptor sequence, int wanted) {
        ValueRange values =
                sequences.draw(
                        sequence,
                        Math.ceilDiv(wanted, sequence.cache()) * sequence.cache(),
                        isInRoutine.getAsBoolean());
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
        return values;
    }

    /// The values that are valid in a schema, each sequence's in the order of their use.
    public List<Values> values(Schema schema) {
        List<Values> all = new ArrayList<>(cached.size());
        cached.forEach((oid, batch) -> {
            if (batch.sequence().equals(schema.sequence(oid))) {
                batch.ranges()
                        .forEach(range -> all.add(new Values(oid, range.first(), range.count())));
            }
        });
        return all;
    }

    /// Makes these the next values of their sequences, unless other sessions draw first.
    public void putBack(List<Values> values, Schema schema) {
        for (Values each : values.reversed()) {
            SequenceDescriptor sequence = schema.sequence(each.oid());
            if (sequence != null) {
                cached.compute(
                                each.oid(),
                                (_, batch) ->
                                        batch != null && batch.sequence().equals(sequence)
                                                ? new Batch(sequence, batch.ranges(), 0)
                                                : new Batch(sequence, new ArrayDeque<>(1), 0))
                        .ranges()
                        .addFirst(new ValueRange(each.first(), each.count()));
            }
        }
    }

    /// Drops the values of sequences without CACHE, which would be out of order in a later statement.
    public void dropUncached() {
        if (!cached.isEmpty()) {
            cached.values().removeIf(batch -> batch.sequence().cache() == 1);
        }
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
