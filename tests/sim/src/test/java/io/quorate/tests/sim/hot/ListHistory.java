package io.quorate.tests.sim.hot;

import io.quorate.sim.check.Anomaly;
import io.quorate.sim.check.ListAppendChecker;
import io.quorate.sim.check.Operation;
import io.quorate.sim.check.Transaction;
import io.quorate.sim.check.Transaction.Append;
import io.quorate.sim.check.Transaction.Outcome;
import io.quorate.sim.check.Transaction.Read;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Collects what the clients of [HotLists] did and were told, and judges it by the final lists.
///
/// Whatever a client was told must hold even if its transaction fails. So each read enters the
/// history as a committed transaction of its own, without the client's own appends.
final class ListHistory {
    private final Map<Attempt, List<Transaction.Step>> transactions = new LinkedHashMap<>();
    private final List<Reading> readings = new ArrayList<>();
    private final List<Runnable> claims = new ArrayList<>();
    private Map<Long, List<Long>> lists = Map.of();

    /// Reads that must fit one moment between two times.
    ///
    /// @param held the lists that the reader had appended to, and so had locked, at that moment
    private record Reading(
            Attempt reader, List<Read> reads, Set<Long> held, long fromNanos, long toNanos) {}

    /// Notes a step that takes effect only if its transaction commits.
    void add(Attempt attempt, Transaction.Step step) {
        transactions.computeIfAbsent(attempt, _ -> new ArrayList<>()).add(step);
    }

    /// Notes reads of one moment. If the reader commits, they must include the writes of all
    /// earlier holders of the `held` lists.
    void read(Attempt reader, List<Read> reads, Set<Long> held, long fromNanos, long toNanos) {
        readings.add(new Reading(reader, List.copyOf(reads), Set.copyOf(held), fromNanos, toNanos));
    }

    /// Notes that a client has learnt whether a list has a value.
    ///
    /// @param needsCommit whether only the client's commit confirms that
    void learn(Attempt reader, long key, long value, boolean isThere, boolean needsCommit) {
        claims.add(() -> {
            if (needsCommit && reader.outcome != Outcome.COMMITTED && !isStored(reader)) {
                return;
            }
            boolean isStored = lists.getOrDefault(key, List.of()).contains(value);
            if (isThere && !isStored) {
                throw reader.failure("an aborted read of " + value + describe(value));
            }
            if (!isThere
                    && isStored
                    && writerOf(value).anyMatch(writer -> writer.endedNanos < reader.beganNanos)) {
                throw reader.failure("a stale read without " + value + describe(value));
            }
        });
    }

    /// @param finalLists read after all clients have ended
    void judge(Map<Long, List<Long>> finalLists) {
        lists = finalLists;
        transactions.keySet().forEach(this::judgeAtomicity);
        readings.forEach(this::judgePrefixes);
        claims.forEach(Runnable::run);
        List<Transaction> history = new ArrayList<>();
        transactions.forEach((attempt, steps) ->
                history.add(
                        new Transaction(
                                attempt.id,
                                attempt.outcome,
                                steps,
                                attempt.beganNanos,
                                attempt.endedNanos)));
        readings.forEach(reading -> history.add(transactionOf(reading)));
        List<Transaction.Step> last = new ArrayList<>();
        lists.forEach((key, values) -> last.add(new Read(key, values)));
        history.add(new Transaction(0, Outcome.COMMITTED, last, 0, Operation.NEVER));
        List<Anomaly> anomalies = ListAppendChecker.checkStrictSerializable(history);
        if (!anomalies.isEmpty()) {
            Anomaly first = anomalies.getFirst();
            String involved =
                    Stream.concat(
                                    transactions.keySet().stream(),
                                    readings.stream().map(Reading::reader))
                            .distinct()
                            .filter(each ->
                                    first.description().contains("process=" + each.id + ","))
                            .map(Attempt::toString)
                            .collect(Collectors.joining("\n  "));
            throw new AssertionError(first + "\n  " + involved);
        }
    }

    private void judgeAtomicity(Attempt attempt) {
        Set<Boolean> stored = appendsOf(attempt).map(this::isStored).collect(Collectors.toSet());
        if (stored.size() > 1) {
            throw attempt.failure("half a transaction is stored");
        }
        stored.forEach(attempt::checkOutcome);
    }

    private void judgePrefixes(Reading reading) {
        for (Read read : reading.reads()) {
            List<Long> list = lists.getOrDefault(read.key(), List.of());
            for (int i = 0; i < read.values().size(); i++) {
                long value = read.values().get(i);
                if (i == list.size() || list.get(i) != value) {
                    String finding = list.contains(value) ? "a misplaced " : "an aborted read of ";
                    throw reading.reader().failure(finding + value + describe(value));
                }
            }
        }
    }

    private Transaction transactionOf(Reading reading) {
        List<Transaction.Step> steps = new ArrayList<>(reading.reads());
        for (long key : new TreeSet<>(reading.held())) {
            List<Long> list = lists.getOrDefault(key, List.of());
            int own = list.indexOf((long) reading.reader().id);
            if (own >= 0) {
                steps.add(new Read(key, list.subList(0, own)));
            }
        }
        return new Transaction(
                reading.reader().id,
                Outcome.COMMITTED,
                steps,
                reading.fromNanos(),
                reading.toNanos());
    }

    private boolean isStored(Attempt attempt) {
        return appendsOf(attempt).anyMatch(this::isStored);
    }

    private boolean isStored(Append append) {
        return lists.getOrDefault(append.key(), List.of()).contains(append.value());
    }

    private Stream<Append> appendsOf(Attempt attempt) {
        return transactions.getOrDefault(attempt, List.of()).stream()
                .filter(Append.class::isInstance)
                .map(Append.class::cast);
    }

    private Stream<Attempt> writerOf(long value) {
        return transactions.keySet().stream().filter(attempt -> attempt.id == value);
    }

    private String describe(long value) {
        return writerOf(value).map(writer -> ", from " + writer + "\n  in").findAny().orElse("");
    }
}
