package io.quorate.sql.exec.constraint;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.MemoryAccount;
import io.quorate.common.memory.MemoryAccount.Reservation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.Deferral;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.exec.constraint.ConstraintChecks.Pending;
import io.quorate.sql.nested.TriggerCall;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.type.value.HeapSize;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A transaction's queue of deferred checks and triggers, and which constraints are deferred. They run in their order
/// at commit or at SET CONSTRAINTS … IMMEDIATE, against the rows as they are then. For one thread.
public final class DeferredChecks {
    /// The size of a firing without its rows.
    private static final long FIRING_BYTES = 64;

    /// An entry of the queue.
    sealed interface Event permits Pending, Firing, Removed {}

    private record Firing(TriggerCall call, @Nullable Long role) implements Event {}

    /// Keeps the indexes of the later events while a round runs.
    private record Removed() implements Event {}

    /// Marks share a prefix of this list, so events are removed by replacing it.
    private List<Event> pending = new ArrayList<>();

    /// The indexes of the events in running rounds. A trigger can start another round with SET CONSTRAINTS.
    private final BitSet claimed = new BitSet(0);

    /// The keys of the referring rows among the first `indexed` pending checks.
    private final Set<ByteSlice> referringKeys = new TreeSet<>();

    private int indexed;

    private boolean hasReferences;

    /// See [#mayReorderChecks].
    private boolean hasTriggerAfterReference;

    private record RowConstraint(ByteSlice rowKey, long constraintOid) {}

    /// The queues of the running statements that have referring rows to check, the innermost last.
    private final List<ConstraintChecks> running = new ArrayList<>(0);

    /// Kept until the transaction ends or rolls back, since savepoints keep checks that are done.
    private final Reservation memory;

    private @Nullable Boolean allDeferred;
    private Map<Long, Boolean> deferred = Map.of();

    /// Whether the transaction has further checks on another node.
    private boolean isPartial;

    /// Whether code runs whose triggers would fire later as another role.
    private boolean refusesTriggers;

    /// The pending checks and constraint modes at a savepoint.
    public static final class Mark {
        private final List<Event> pending;
        private final int count;
        private final int runningCount;
        private final long bytes;
        private final @Nullable Boolean allDeferred;
        private final Map<Long, Boolean> deferred;

        private Mark(DeferredChecks of) {
            pending = of.pending;
            count = pending.size();
            runningCount = of.running.size();
            bytes = of.memory.bytes();
            allDeferred = of.allDeferred;
            deferred = of.deferred;
        }
    }

    public DeferredChecks(MemoryAccount account) {
        memory = account.open("the queue of deferred constraint checks");
    }

    public Mark mark() {
        return new Mark(this);
    }

    public void rollbackTo(Mark mark) {
        mark.pending.subList(mark.count, mark.pending.size()).clear();
        replace(mark.pending);
        running.subList(Math.min(mark.runningCount, running.size()), running.size()).clear();
        memory.resize(mark.bytes);
        allDeferred = mark.allDeferred;
        deferred = mark.deferred;
    }

    private void replace(List<Event> events) {
        pending = events;
        referringKeys.clear();
        indexed = 0;
    }

    /// Shows a statement's queue to the statements that its triggers and functions run, until [#leave] or a rollback.
    void enter(ConstraintChecks statement) {
        if (running.lastIndexOf(statement) < 0) {
            running.add(statement);
        }
    }

    void leave(ConstraintChecks statement) {
        running.remove(statement);
    }

    /// Whether a foreign key check is pending for the row with this key, here or in a running statement.
    boolean hasReferringRow(ByteSlice rowKey) {
        if (isPartial) {
            throw new QuorateException(
                    ErrorCode.SERIALIZATION_FAILURE, "the pending checks are on the gateway");
        }
        for (; indexed < pending.size(); indexed++) {
            if (pending.get(indexed) instanceof ConstraintChecks.Referring row) {
                referringKeys.add(row.rowKey());
            }
        }
        return referringKeys.contains(rowKey)
                || running.stream().anyMatch(statement -> statement.hasReferringRow(rowKey));
    }

    /// The transaction is over.
    public void clear() {
        memory.release();
        running.clear();
        replace(new ArrayList<>());
        isPartial = false;
        hasReferences = false;
        hasTriggerAfterReference = false;
        allDeferred = null;
        deferred = Map.of();
    }

    public boolean isEmpty() {
        return pending.isEmpty();
    }

    public boolean hasTriggers() {
        return !pending.isEmpty() && pending.stream().anyMatch(Firing.class::isInstance);
    }

    /// Whether the transaction has queued a trigger behind a foreign key check. As in PostgreSQL, an update of the check's row
    /// then moves the check behind the trigger, which may supply the referenced row.
    public boolean mayReorderChecks() {
        return hasTriggerAfterReference;
    }

    /// Whether SET CONSTRAINTS has changed nothing.
    public boolean hasDefaultModes() {
        return allDeferred == null && deferred.isEmpty();
    }

    /// For a forwarded statement: until the transaction ends, one that has to know all pending checks fails.
    public void setPartial(boolean hasOthersElsewhere) {
        isPartial = hasOthersElsewhere;
    }

    /// The checks that were added since a mark, for [#addEncoded] on the gateway. No trigger may be queued.
    public ByteSlice encodeSince(Mark mark) {
        if (mark.count == pending.size()) {
            return ByteSlice.EMPTY;
        }
        ByteWriter out = new ByteWriter();
        pending.subList(mark.count, pending.size())
                .forEach(check -> PendingCodec.write((Pending) check, out));
        return out.intoSlice();
    }

    /// @param plan of the statement that made them
    public void addEncoded(ByteSlice encoded, PlanNode plan) {
        if (encoded.length() > 0) {
            Map<Long, PlanNode.ChangedTable> tables = PendingCodec.tablesOf(plan);
            for (ByteReader in = new ByteReader(encoded); in.remaining() > 0; ) {
                add(PendingCodec.read(in, tables));
            }
        }
    }

    /// Whether checks or triggers are pending for rows of a table.
    public boolean concerns(long tableOid) {
        return pending.stream()
                .anyMatch(event ->
                        switch (event) {
                            case Pending check -> check.table().rows().table().oid() == tableOid;
                            case Firing firing -> firing.call().table().oid() == tableOid;
                            case Removed _ -> false;
                        });
    }

    /// Runs a table's checks for duplicates and conflicts early, and removes them if all pass. PostgreSQL queues such a check
    /// only for a row that has met a conflict, so the others must not keep a schema change out. A check that has passed stays
    /// valid: its lock keeps other transactions out, and a later row of this one brings its own check.
    ///
    /// @param checker throws the first violation in a batch
    public void settleDistinct(long tableOid, Consumer<List<Pending>> checker) {
        BitSet own =
                indexesOf(event ->
                        event instanceof ConstraintChecks.Distinct check
                                && check.table().rows().table().oid() == tableOid);
        own.andNot(claimed);
        int[] indexes = own.stream().toArray();
        if (indexes.length > 0 && passes(checksAt(indexes, 0, indexes.length), checker)) {
            remove(own);
        }
    }

    /// Removes the checks of constraints that a statement has dropped.
    public void removeDropped(Supplier<Schema> changed) {
        if (pending.isEmpty()) {
            return;
        }
        Set<Long> constraints = new HashSet<>();
        for (TableDescriptor table : changed.get().tables()) {
            table.foreignKeys().forEach(key -> constraints.add(key.oid()));
            table.indexes().forEach(index -> constraints.add(index.oid()));
        }
        remove(
                indexesOf(event ->
                        event instanceof Pending check
                                && !constraints.contains(check.constraintOid())));
    }

    /// After a schema change, points the checks of foreign keys at the other table as it is now. Its rows may have moved to
    /// other keys, and an index that a check searches may be gone.
    ///
    /// @param planning plans the constraints of a table in the changed schema
    public void replan(Supplier<Schema> changed, CheckReplanner.Planning planning) {
        if (pending.isEmpty()) {
            return;
        }
        CheckReplanner replanner = new CheckReplanner(changed.get(), planning);
        if (pending.stream()
                .anyMatch(event -> event instanceof Pending check && replanner.isOutdated(check))) {
            List<Event> before = pending;
            replace(new ArrayList<>(before));
            pending.replaceAll(
                    event -> event instanceof Pending check ? replanner.current(check) : event);
            addForDetached(before, replanner);
        }
    }

    /// Adds each check once, so that detaching and attaching in turn does not double the queue.
    private void addForDetached(List<Event> events, CheckReplanner replanner) {
        Set<RowConstraint> added = new HashSet<>();
        for (Event event : events) {
            if (event instanceof ConstraintChecks.Gone gone) {
                for (ConstraintChecks.Gone check : replanner.ofDetached(gone)) {
                    if (added.add(new RowConstraint(check.key(), check.constraintOid()))) {
                        add(check);
                    }
                }
            }
        }
    }

    private BitSet indexesOf(Predicate<Event> isWanted) {
        BitSet indexes = new BitSet();
        for (int i = 0; i < pending.size(); i++) {
            indexes.set(i, isWanted.test(pending.get(i)));
        }
        return indexes;
    }

    private void remove(BitSet indexes) {
        if (indexes.isEmpty()) {
            return;
        }
        replace(new ArrayList<>(pending));
        Event removed = new Removed();
        indexes.stream().forEach(index -> pending.set(index, removed));
        if (claimed.isEmpty()) {
            pending.removeIf(Removed.class::isInstance);
        }
    }

    /// SET CONSTRAINTS ALL.
    public void setAll(boolean isDeferred) {
        allDeferred = isDeferred;
        deferred = Map.of();
    }

    /// SET CONSTRAINTS.
    ///
    /// @param constraints their oids
    public void set(Collection<Long> constraints, boolean isDeferred) {
        Map<Long, Boolean> said = new TreeMap<>(deferred);
        constraints.forEach(oid -> said.put(oid, isDeferred));
        deferred = said;
    }

    /// Whether a statement has to leave one of its checks to this queue.
    public boolean isDeferred(Pending check) {
        return isConstraintDeferred(check) && !(refusesTriggers && mayRunStoredCode(check));
    }

    private boolean isConstraintDeferred(Pending check) {
        return isDeferred(check.constraintOid(), check.deferral());
    }

    /// The error of an exclusion constraint computes the index expressions of both rows.
    private static boolean mayRunStoredCode(Pending check) {
        return check instanceof ConstraintChecks.Distinct row
                && row.index().isExclusion()
                && row.table().generated().stream().anyMatch(PlanNode.GeneratedColumn::hidden);
    }

    boolean isDeferred(TriggerDescriptor trigger) {
        return isDeferred(trigger.oid(), trigger.deferral());
    }

    boolean isDeferred(long constraint, Deferral deferral) {
        Boolean said = deferred.getOrDefault(constraint, allDeferred);
        return deferral.isDeferrable()
                && (said == null ? deferral == Deferral.INITIALLY_DEFERRED : said);
    }

    public boolean refusesTriggers() {
        return refusesTriggers;
    }

    /// While set, deferring a trigger fails with 42501, and a check that may run stored code is
    /// not deferred.
    public void setRefusesTriggers(boolean refuses) {
        refusesTriggers = refuses;
    }

    void add(TriggerCall call, @Nullable Long role) {
        if (refusesTriggers) {
            throw new QuorateException(
                    ErrorCode.INSUFFICIENT_PRIVILEGE,
                    "cannot fire deferred trigger within security-restricted operation");
        }
        memory.grow(
                FIRING_BYTES + HeapSize.of(new @Nullable Object[] {call.oldRow(), call.newRow()}));
        pending.add(new Firing(call, role));
        hasTriggerAfterReference |= hasReferences;
    }

    /// Takes over a statement's check that is deferred.
    public void add(Pending check) {
        memory.grow(ConstraintChecks.bytesOf(check));
        pending.add(check);
        hasReferences |= check instanceof ConstraintChecks.Referring;
        if (pending.size() > ConstraintChecks.PENDING_MAX) {
            throw new QuorateException(
                            ErrorCode.OUT_OF_MEMORY,
                            "deferred constraints wait for more than "
                                    + ConstraintChecks.PENDING_MAX
                                    + " rows")
                    .withHint("Change fewer rows in a transaction, or SET CONSTRAINTS IMMEDIATE.");
        }
    }

    /// Runs and removes the events that are due, and then those that their triggers have queued.
    ///
    /// @param isCommit whether all are due, or only those that are no longer deferred
    /// @param checker throws the first violation in a batch
    public void run(
            boolean isCommit,
            Consumer<List<Pending>> checker,
            BiConsumer<TriggerCall, @Nullable Long> fire) {
        while (true) {
            BitSet due =
                    indexesOf(event ->
                            switch (event) {
                                case Pending check -> isCommit || !isConstraintDeferred(check);
                                case Firing firing ->
                                        isCommit || !isDeferred(firing.call().trigger());
                                case Removed _ -> false;
                            });
            due.andNot(claimed);
            if (due.isEmpty()) {
                return;
            }
            Cancellation.check();
            claimed.or(due);
            try {
                runRound(withoutSuperseded(due).stream().toArray(), checker, fire);
            } finally {
                claimed.andNot(due);
            }
            remove(due);
        }
    }

    /// Keeps only the last check of each row against a foreign key.
    private BitSet withoutSuperseded(BitSet due) {
        if (!hasTriggerAfterReference) {
            return due;
        }
        BitSet kept = new BitSet();
        Set<RowConstraint> later = new HashSet<>();
        for (int i = due.length() - 1; i >= 0; i = due.previousSetBit(i - 1)) {
            kept.set(
                    i,
                    !(pending.get(i) instanceof ConstraintChecks.Referring row)
                            || later.add(new RowConstraint(row.rowKey(), row.constraintOid())));
        }
        return kept;
    }

    /// Tries all checks together when the first is due, because a trigger that breaks a constraint queues a check of its own.
    /// If that fails, each check runs in its turn.
    private void runRound(
            int[] due,
            Consumer<List<Pending>> checker,
            BiConsumer<TriggerCall, @Nullable Long> fire) {
        boolean mayTryAll =
                Arrays.stream(due)
                        .noneMatch(index ->
                                pending.get(index) instanceof Firing(TriggerCall call, _)
                                        && !call.table().foreignKeys().isEmpty()
                                        && ConstraintChecks.precedesReferences(call.trigger()));
        int checked = 0;
        for (int i = 0; i < due.length; i++) {
            if (pending.get(due[i]) instanceof Firing firing) {
                fire.accept(firing.call(), firing.role());
            } else if (i >= checked) {
                checked = i;
                while (checked < due.length && !(pending.get(due[checked]) instanceof Firing)) {
                    checked++;
                }
                if (mayTryAll
                        && checked < due.length
                        && passes(checksAt(due, i, due.length), checker)) {
                    checked = due.length;
                } else {
                    mayTryAll = false;
                    checker.accept(checksAt(due, i, checked));
                }
            }
        }
    }

    private List<Pending> checksAt(int[] indexes, int from, int to) {
        return Arrays.stream(indexes, from, to)
                .mapToObj(pending::get)
                .filter(Pending.class::isInstance)
                .map(Pending.class::cast)
                .toList();
    }

    private static boolean passes(List<Pending> checks, Consumer<List<Pending>> checker) {
        try {
            checker.accept(checks);
            return true;
        } catch (QuorateException error) {
            if (!error.sqlState().startsWith("23")) {
                throw error;
            }
            return false;
        }
    }
}
