package io.quorate.tools.bank;

import io.quorate.tools.bank.BankConfig.Outage;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What the threads of a run count.
final class Tally {
    final LongAdder transfers = new LongAdder();

    /// Failed attempts that another transaction ended: 40001 and 40P01.
    final LongAdder conflicts = new LongAdder();

    /// Failed attempts whose node could not be reached, went away or had no majority.
    final LongAdder connectionFailures = new LongAdder();

    private final LongAdder otherFailures = new LongAdder();

    /// Attempts whose COMMIT was not answered. They are not among the failed ones.
    final LongAdder unknownOutcomes = new LongAdder();

    final LongAdder audits = new LongAdder();
    private final Map<Outage, LongAdder> outages = new ConcurrentHashMap<>();

    /// Counts an attempt that is known to have failed, under exactly one cause.
    void countRetry(SQLException cause) {
        if (SqlStates.isConflict(cause)) {
            conflicts.increment();
        } else if (SqlStates.isUnavailable(cause)) {
            connectionFailures.increment();
        } else {
            otherFailures.increment();
        }
    }

    /// Failed attempts, each of which is followed by a new transfer.
    long retries() {
        return conflicts.sum() + connectionFailures.sum() + otherFailures.sum();
    }

    String describeRetries() {
        long other = otherFailures.sum();
        return "%d retries, of which %d by conflicts and %d by lost connections%s"
                .formatted(
                        retries(),
                        conflicts.sum(),
                        connectionFailures.sum(),
                        other == 0 ? "" : ", and " + other + " by other errors");
    }

    LongAdder of(Outage outage) {
        return outages.computeIfAbsent(outage, _ -> new LongAdder());
    }

    /// The number of kills, and of each other kind of outage that happened.
    String describeOutages() {
        return Stream.of(Outage.values())
                .filter(outage -> outage == Outage.KILL || of(outage).sum() > 0)
                .map(outage -> of(outage).sum() + " " + outage.plural())
                .collect(Collectors.joining(", "));
    }
}
