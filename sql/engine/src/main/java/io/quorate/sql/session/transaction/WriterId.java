package io.quorate.sql.session.transaction;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.internal.AttachedKeys;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.lock.xid.TransactionId;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.RowVersions;
import io.quorate.sql.type.Types;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps the `xmin` of the rows that a session's transaction writes equal to its [TransactionId].
///
/// Until the transaction has an id, its rows carry its start. If the id turns out to be another timestamp, the write buffer
/// replaces the start in them. A statement that can see the `xmin` or `ctid` of such a row assigns the id first, so no client
/// sees either change.
public final class WriterId {
    private final ActiveTransaction active;
    private final TransactionId id;

    /// The key prefixes of the rows that may carry the start. Looked up by key only.
    private final Set<ByteSlice> rowPrefixes = new HashSet<>();

    /// The start of the transaction that `rowPrefixes` belongs to.
    private Timestamp prefixesOf = Timestamp.ZERO;

    /// Null unless the transaction is a leaf.
    private @Nullable Root root;

    /// What a leaf knows of its root, which alone is listed and can assign an id.
    ///
    /// @param refusal sends a statement back that needs the id, if there is none
    public record Root(@Nullable Timestamp id, Supplier<QuorateException> refusal) {}

    WriterId(ActiveTransaction active, TransactionId id) {
        this.active = active;
        this.id = id;
    }

    /// @param ofLeaf null unless the next transaction is a leaf
    public void setRoot(@Nullable Root ofLeaf) {
        root = ofLeaf;
    }

    public @Nullable Timestamp ifAssigned() {
        return root == null ? id.ifAssigned() : root.id();
    }

    /// The id, which is assigned now if there is none.
    public Timestamp get(Transaction transaction) {
        Timestamp known = ifAssigned();
        if (known != null) {
            return known;
        }
        if (root != null) {
            throw root.refusal().get();
        }
        Timestamp assigned = id.assign(transaction, active.isolation());
        Timestamp start = transaction.start();
        if (!assigned.equals(start) && start.equals(prefixesOf)) {
            Set<ByteSlice> prefixes = Set.copyOf(rowPrefixes);
            long xid = Types.xid(assigned.value());
            transaction.mapWrittenValues((key, value) ->
                    prefixes.contains(key.slice(0, Math.min(key.length(), Keys.INDEX_PREFIX_BYTES)))
                                    && !AttachedKeys.isAttached(key)
                            ? RowVersions.replaceWriter(value, xid)
                            : value);
        }
        return assigned;
    }

    /// As [#get], but null for a transaction that has only read.
    public @Nullable Timestamp ifWriter(Transaction transaction) {
        return root != null || id.isWriter() || transaction.hasWrites()
                ? get(transaction)
                : id.ifAssigned();
    }

    /// What to store as the writer of a row in the write buffer.
    public Timestamp forRow(Transaction transaction, ByteSlice rowPrefix) {
        Timestamp known = ifAssigned();
        if (known != null) {
            return known;
        }
        noteRows(transaction, rowPrefix);
        return transaction.start();
    }

    /// Notes that the write buffer may have rows with this key prefix.
    public void noteRows(Transaction transaction, ByteSlice rowPrefix) {
        if (!transaction.start().equals(prefixesOf)) {
            prefixesOf = transaction.start();
            rowPrefixes.clear();
        }
        rowPrefixes.add(rowPrefix);
    }

    /// Assigns the id if a plan can read the `xmin` or `ctid` of a row that the transaction has written.
    public void beforeReading(Transaction transaction, CompiledPlan plan) {
        for (TableDescriptor table : plan.tablesWithVersions()) {
            // The rows of partitions and child tables have prefixes of their own.
            if (transaction.hasWrites()
                    && (plan.physical().access().readsTrees()
                            || table.isPartitioned()
                            || transaction.hasTouched(Keys.ofIndex(table, table.primary())))) {
                get(transaction);
            }
        }
    }

    /// As [#beforeReading], for a plan that will run in a leaf.
    ///
    /// @param writes whether the leaf may have written rows by then
    public void beforeForwarding(Transaction transaction, CompiledPlan plan, boolean writes) {
        beforeReading(transaction, plan);
        if (writes && !plan.tablesWithVersions().isEmpty()) {
            get(transaction);
        }
    }

    /// Before a statement that may write or lock rows. The result is for [#endStatement].
    public boolean beginWrite() {
        return root == null && id.beginWrite();
    }

    /// Does nothing if the transaction has ended.
    ///
    /// @param hasListed whether the statement's [#beginWrite] listed the transaction
    public void endStatement(Transaction transaction, boolean hasListed) {
        if (root == null && transaction == active.current() && !active.readsPast()) {
            id.endStatement(
                    transaction,
                    active.isolation(),
                    id.isWriter()
                            || active.changesSchema()
                            || transaction.hasTouched(KeyRange.ALL));
            if (hasListed) {
                id.cancelWrite();
            }
        }
    }
}
