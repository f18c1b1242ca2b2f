package io.quorate.sql.ddl.schema;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.sequence.CounterStore;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The counters of the sequences that a transaction has dropped or restarted.
final class OldCounters {
    private static final Logger log = LoggerFactory.getLogger(OldCounters.class);

    /// The oid of each counter's sequence.
    private final Map<Long, Long> sequences = new TreeMap<>();

    void add(SequenceDescriptor old) {
        sequences.put(old.counter(), old.oid());
    }

    /// Deletes them after the commit. Inside the transaction that would conflict with every write of a sequence's owner.
    void delete(CounterStore store, Catalog committed, TemporaryObjects temporary) {
        // A rollback to a savepoint, or a statement that ran again, may have kept some.
        sequences
                .entrySet()
                .removeIf(old -> isInUse(old.getKey(), old.getValue(), committed, temporary));
        try {
            sequences.keySet().forEach(store::delete);
        } catch (QuorateException unreachable) {
            log.info(
                    "counters of dropped sequences remain ids={}", sequences.keySet(), unreachable);
        }
    }

    private static boolean isInUse(
            long counter, long sequence, Catalog committed, TemporaryObjects temporary) {
        return Stream.concat(
                        committed.scopes().values().stream(), Stream.of(temporary.mark().objects()))
                .map(objects -> objects.sequences().get(sequence))
                .anyMatch(kept -> kept != null && kept.counter() == counter);
    }
}
