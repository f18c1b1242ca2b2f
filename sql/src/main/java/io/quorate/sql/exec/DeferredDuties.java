package io.quorate.sql.exec;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.MemoryAccount;
import io.quorate.common.memory.MemoryAccount.Reservation;
import io.quorate.sql.catalog.Deferral;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What a transaction owes to its deferred constraints, and which those are. Owed since a statement, looked
/// into when the transaction commits or SET CONSTRAINTS … IMMEDIATE asks for it; by then rows may have
/// changed again, and only what is left of them counts. For one thread.
public final class DeferredDuties {
    /// Marks share a prefix of this list, so checks are removed by replacing it.
    private List<KeyDuties.Duty> owed = new ArrayList<>();

    /// The keys of the referring rows among the first `indexed` pending checks.
    private final Set<ByteSlice> referringKeys = new TreeSet<>();

    private int indexed;

    /// Kept until the transaction ends or rolls back, since savepoints keep checks that are done.
    private final Reservation memory;

    private @Nullable Boolean allDeferred;
    private Map<Long, Boolean> deferred = Map.of();

    /// What was owed and said at one moment.
    public static final class Mark {
        private final List<KeyDuties.Duty> owed;
        private final int count;
        private final long bytes;
        private final @Nullable Boolean allDeferred;
        private final Map<Long, Boolean> deferred;

        private Mark(DeferredDuties of) {
            owed = of.owed;
            count = owed.size();
            bytes = of.memory.bytes();
            allDeferred = of.allDeferred;
            deferred = of.deferred;
        }
    }

    public DeferredDuties(MemoryAccount account) {
        memory = account.open("the queue of deferred constraint checks");
    }

    public Mark mark() {
        return new Mark(this);
    }

    public void rollbackTo(Mark mark) {
        mark.owed.subList(mark.count, mark.owed.size()).clear();
        replace(mark.owed);
        memory.resize(mark.bytes);
        allDeferred = mark.allDeferred;
        deferred = mark.deferred;
    }

    private void replace(List<KeyDuties.Duty> pending) {
        owed = pending;
        referringKeys.clear();
        indexed = 0;
    }

    /// Whether a foreign key check is pending for the row with this key.
    boolean hasReferringRow(ByteSlice rowKey) {
        for (; indexed < owed.size(); indexed++) {
            if (owed.get(indexed) instanceof KeyDuties.Referring row) {
                referringKeys.add(row.rowKey());
            }
        }
        return referringKeys.contains(rowKey);
    }

    /// The transaction is over.
    public void clear() {
        memory.release();
        replace(new ArrayList<>());
        allDeferred = null;
        deferred = Map.of();
    }

    public boolean isEmpty() {
        return owed.isEmpty();
    }

    /// Whether something is owed for rows of a table.
    public boolean concerns(long tableOid) {
        return owed.stream().anyMatch(duty -> duty.table().rows().table().oid() == tableOid);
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

    boolean isDeferred(KeyDuties.Duty duty) {
        Deferral deferral = duty.deferral();
        Boolean said = deferred.getOrDefault(duty.constraintOid(), allDeferred);
        return deferral.isDeferrable()
                && (said == null ? deferral == Deferral.INITIALLY_DEFERRED : said);
    }

    /// Takes over what may wait.
    void takeFrom(Collection<? extends KeyDuties.Duty> duties, long countMax) {
        for (KeyDuties.Duty duty : duties) {
            if (isDeferred(duty)) {
                memory.grow(KeyDuties.bytesOf(duty));
            }
        }
        duties.removeIf(duty -> isDeferred(duty) && owed.add(duty));
        if (owed.size() > countMax) {
            throw new QuorateException(
                            ErrorCode.OUT_OF_MEMORY,
                            "deferred constraints wait for more than " + countMax + " rows")
                    .withHint("Change fewer rows in a transaction, or SET CONSTRAINTS IMMEDIATE.");
        }
    }

    /// Looks into all that is owed; throws what is violated.
    public void checkAll(ExecutionContext context) {
        check(owed, context);
    }

    /// Looks into what is owed to constraints that are not deferred any more.
    public void checkImmediate(ExecutionContext context) {
        check(owed.stream().filter(duty -> !isDeferred(duty)).toList(), context);
        if (!owed.stream().allMatch(this::isDeferred)) {
            replace(new ArrayList<>(owed.stream().filter(this::isDeferred).toList()));
        }
    }

    private static void check(List<KeyDuties.Duty> duties, ExecutionContext context) {
        KeyDuties now = new KeyDuties();
        duties.forEach(now::add);
        now.carryOut(Frame.ofStatement(new Run(context.withoutDeferral(), now)));
    }
}
