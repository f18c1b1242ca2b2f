package io.quorate.sql.subscription;

import io.quorate.common.env.Clock;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.ddl.subscription.PublisherCommands;
import io.quorate.sql.internal.replication.Publisher;
import io.quorate.sql.sequence.CounterStore;
import io.quorate.txn.internal.Transaction;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Gives a standby the positions of its primary's sequences, which no stream carries.
///
/// A batch commits its rows together with positions that were read after the primary had committed
/// those rows. So no row is ever ahead of the sequence that it drew from, in whichever column or
/// form it holds the value. If the primary is lost before the read, the batch is lost too.
final class SequenceFollower implements AutoCloseable {
    /// How often the positions are read while no rows arrive.
    private static final long IDLE_NANOS = 1_000_000_000L;

    /// A frozen node still acknowledges TCP's probes, so a read has the time limit of a silent stream.
    private static final long READ_NANOS_MAX = 60_000_000_000L;

    /// The pause between two reads, as a multiple of their duration.
    private static final int PAUSE_FACTOR = 4;

    private final Attempt attempt;
    private final Clock clock;
    private @Nullable Publisher publisher;

    /// The position in the primary's log at the last read.
    private long covered;

    private long readNanos;
    private long pauseNanos;

    SequenceFollower(Attempt attempt) {
        this.attempt = attempt;
        clock = attempt.env().clock();
    }

    /// How long a batch should stay open, so that a primary with many sequences is not kept busy.
    long pauseNanos() {
        return pauseNanos;
    }

    /// Makes the next batch commit positions. TRUNCATE … RESTART IDENTITY discards the committed ones.
    void forget() {
        covered = -1;
    }

    /// Returns the values to commit with a batch; none if the committed ones still cover it, or the
    /// subscription is not that of a standby.
    ///
    /// @param rowsUntil the end of the batch's last transaction; 0 if it has none
    Map<List<String>, Long> read(long rowsUntil) {
        long startNanos = clock.nanos();
        if (attempt.standbyOutline() == null
                || (publisher != null
                        && rowsUntil <= covered
                        && startNanos - readNanos < Math.max(IDLE_NANOS, pauseNanos))) {
            return Map.of();
        }
        if (publisher == null) {
            publisher = attempt.connect(false);
            new PublisherCommands(publisher).acceptLoggedSequences();
            startNanos = clock.nanos();
        }
        PublisherCommands.SequenceValues read =
                attempt.within(READ_NANOS_MAX, new PublisherCommands(publisher)::sequenceValues);
        covered = read.position();
        readNanos = clock.nanos();
        pauseNanos = PAUSE_FACTOR * (readNanos - startNanos);
        return read.values();
    }

    /// Writes the result of [#read]. A sequence that the standby lacks is left to the [PublisherWatch].
    static void write(Map<List<String>, Long> values, Schema schema, Transaction transaction) {
        if (values.isEmpty()) {
            return;
        }
        Map<SequenceDescriptor, Long> lastValues = new LinkedHashMap<>();
        values.forEach((name, value) -> {
            SequenceDescriptor sequence =
                    schema.findSequence(name.getFirst(), name.getLast(), List.of());
            if (sequence != null) {
                lastValues.put(
                        sequence,
                        Math.clamp(value.longValue(), sequence.minimum(), sequence.maximum()));
            }
        });
        CounterStore.overwrite(transaction, lastValues);
    }

    @Override
    public void close() {
        if (publisher != null) {
            publisher.close();
        }
    }
}
