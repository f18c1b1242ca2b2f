package io.quorate.sql.exec.constraint;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.MemoryAccount;
import io.quorate.common.memory.MemoryAccount.Reservation;
import io.quorate.sql.catalog.Deferral;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TriggerDescriptor;
import io.quorate.sql.plan.PlanNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A transaction's pending checks of deferred constraints, and which constraints are deferred. The checks run
/// at commit or at SET CONSTRAINTS … IMMEDIATE, against the rows as they are then. For one thread.
public final class DeferredChecks {
    /// Marks share a prefix of this list, so checks are removed by replacing it.
    private List<ConstraintChecks.Pending> pending = new ArrayList<>();

    /// The keys of the referring rows among the first `indexed` pending checks.
    private final Set<ByteSlice> referringKeys = new TreeSet<>();

    private int indexed;

    /// The queues of the running statements that have referring rows to check, the innermost last.
    private final List<ConstraintChecks> running = new ArrayList<>(0);

    /// Kept until the transaction ends or rolls back, since savepoints keep checks that are done.
    private final Reservation memory;

    private final DeferredTriggers triggers;

    private @Nullable Boolean allDeferred;
    private Map<Long, Boolean> deferred = Map.of();

    /// Whether the transaction has further checks on another node.
    private boolean isPartial;

    /// The pending checks and constraint modes at a savepoint.
    public static final class Mark {
        private final List<ConstraintChecks.Pending> pending;
        private final int count;
        private final int runningCount;
        private final DeferredTriggers.Mark triggers;
        private final long bytes;
        private final @Nullable Boolean allDeferred;
        private final Map<Long, Boolean> deferred;

        private Mark(DeferredChecks of) {
            pending = of.pending;
            count = pending.size();
            runningCount = of.running.size();
            triggers = of.triggers.mark();
            bytes = of.memory.bytes();
            allDeferred = of.allDeferred;
            deferred = of.deferred;
        }
    }

    public DeferredChecks(MemoryAccount account) {
        memory = account.open("the queue of deferred constraint checks");
        triggers = new DeferredTriggers(memory);
    }

    public DeferredTriggers triggers() {
        return triggers;
    }

    public Mark mark() {
        return new Mark(this);
    }

    public void rollbackTo(Mark mark) {
        mark.pending.subList(mark.count, mark.pending.size()).clear();
        replace(mark.pending);
        running.subList(Math.min(mark.runningCount, running.size()), running.size()).clear();
        triggers.rollbackTo(mark.triggers);
        memory.resize(mark.bytes);
        allDeferred = mark.allDeferred;
        deferred = mark.deferred;
    }

    private void replace(List<ConstraintChecks.Pending> checks) {
        pending = checks;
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
        triggers.clear();
        running.clear();
        replace(new ArrayList<>());
        isPartial = false;
        allDeferred = null;
        deferred = Map.of();
    }

    public boolean isEmpty() {
        return pending.isEmpty();
    }

    /// Whether SET CONSTRAINTS has changed nothing.
    public boolean hasDefaultModes() {
        return allDeferred == null && deferred.isEmpty();
    }

    /// For a forwarded statement: until the transaction ends, one that has to know all pending checks fails.
    public void setPartial(boolean hasOthersElsewhere) {
        isPartial = hasOthersElsewhere;
    }

    /// The checks that were added since a mark, for [#addEncoded] on the gateway.
    public ByteSlice encodeSince(Mark mark) {
        if (mark.count == pending.size()) {
            return ByteSlice.EMPTY;
        }
        ByteWriter out = new ByteWriter();
        pending.subList(mark.count, pending.size())
                .forEach(check -> PendingCodec.write(check, out));
        return out.intoSlice();
    }

    /// @param plan of the statement that made them
    public void addEncoded(ByteSlice encoded, PlanNode plan) {
        if (encoded.length() > 0) {
            Map<Long, PlanNode.ChangedTable> tables = PendingCodec.tablesOf(plan);
            List<ConstraintChecks.Pending> checks = new ArrayList<>();
            for (ByteReader in = new ByteReader(encoded); in.remaining() > 0; ) {
                checks.add(PendingCodec.read(in, tables));
            }
            takeFrom(checks);
        }
    }

    /// Whether checks or triggers are pending for rows of a table.
    public boolean concerns(long tableOid) {
        return pending.stream().anyMatch(check -> check.table().rows().table().oid() == tableOid)
                || triggers.concerns(tableOid);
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
        retain(check -> constraints.contains(check.constraintOid()));
    }

    /// After a schema change, points the checks of foreign keys at the other table as it is now. Its rows may have moved to
    /// other keys, and an index that a check searches may be gone.
    ///
    /// @param planning plans the constraints of a table in the changed schema
    public void replan(Supplier<Schema> changed, LongFunction<PlanNode.ChangedTable> planning) {
        if (pending.isEmpty()) {
            return;
        }
        CheckReplanner replanner = new CheckReplanner(changed.get(), planning);
        if (pending.stream().anyMatch(replanner::isOutdated)) {
            replace(new ArrayList<>(pending.stream().map(replanner::current).toList()));
        }
    }

    private void retain(Predicate<ConstraintChecks.Pending> isKept) {
        if (!pending.stream().allMatch(isKept)) {
            replace(new ArrayList<>(pending.stream().filter(isKept).toList()));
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

    public boolean isDeferred(ConstraintChecks.Pending check) {
        return isDeferred(check.constraintOid(), check.deferral());
    }

    public boolean isDeferred(TriggerDescriptor trigger) {
        return isDeferred(trigger.oid(), trigger.deferral());
    }

    private boolean isDeferred(long constraint, Deferral deferral) {
        Boolean said = deferred.getOrDefault(constraint, allDeferred);
        return deferral.isDeferrable()
                && (said == null ? deferral == Deferral.INITIALLY_DEFERRED : said);
    }

    /// Takes over the statement's checks that are deferred.
    public void takeFrom(ConstraintChecks statement) {
        takeFrom(statement.gone());
        takeFrom(statement.referring());
        takeFrom(statement.distinct());
    }

    private void takeFrom(Collection<? extends ConstraintChecks.Pending> checks) {
        for (ConstraintChecks.Pending check : checks) {
            if (isDeferred(check)) {
                memory.grow(ConstraintChecks.bytesOf(check));
            }
        }
        checks.removeIf(check -> isDeferred(check) && pending.add(check));
        if (pending.size() > ConstraintChecks.PENDING_MAX) {
            throw new QuorateException(
                            ErrorCode.OUT_OF_MEMORY,
                            "deferred constraints wait for more than "
                                    + ConstraintChecks.PENDING_MAX
                                    + " rows")
                    .withHint("Change fewer rows in a transaction, or SET CONSTRAINTS IMMEDIATE.");
        }
    }

    /// A new queue of all pending checks.
    public ConstraintChecks all() {
        ConstraintChecks checks = new ConstraintChecks(null);
        pending.forEach(checks::add);
        return checks;
    }

    /// A new queue of the checks whose constraints are no longer deferred.
    public ConstraintChecks immediate() {
        ConstraintChecks checks = new ConstraintChecks(null);
        pending.stream().filter(check -> !isDeferred(check)).forEach(checks::add);
        return checks;
    }

    /// The [#immediate] checks have passed.
    public void removeImmediate() {
        retain(this::isDeferred);
    }
}
