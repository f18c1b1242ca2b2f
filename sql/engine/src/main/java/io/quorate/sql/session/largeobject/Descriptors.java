package io.quorate.sql.session.largeobject;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.PersistentTreeMap;
import io.quorate.common.memory.MemoryAccount.Reservation;
import io.quorate.sql.session.transaction.TransactionListener;
import io.quorate.sql.session.transaction.UndoLog;
import io.quorate.txn.internal.Transaction;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The open large objects of a transaction. As in PostgreSQL, ROLLBACK TO closes those opened since, and leaves the positions
/// of the others. A statement that runs again finds all as they were.
final class Descriptors implements TransactionListener {
    private static final int DESCRIPTOR_BYTES = 384;

    private final Reservation memory;
    private PersistentTreeMap<Long, Descriptor> open = PersistentTreeMap.empty();

    /// No lower number is free.
    private long firstFree;

    /// How many the session has opened.
    private long opened;

    private boolean hasRead;

    /// By oid, the changes that the transaction has waited for since it last read the object.
    private PersistentTreeMap<Long, AwaitedChange> unread = PersistentTreeMap.empty();

    /// @param view what it reads; null for the current content
    /// @param serial how many were opened before it
    record Descriptor(
            long oid,
            boolean isWritable,
            Transaction transaction,
            Transaction.@Nullable View view,
            long serial,
            long position) {}

    Descriptors(UndoLog undo, Reservation memory) {
        this.memory = memory;
        undo.register(Set.of(UndoLog.Scope.SAVEPOINT), () -> unread, earlier -> unread = earlier);
        undo.register(
                Set.of(UndoLog.Scope.ROW_RETRY, UndoLog.Scope.SCHEMA_RETRY),
                () -> open,
                this::restore);
        undo.register(
                Set.of(UndoLog.Scope.SAVEPOINT),
                () -> opened,
                mark -> closeAll(each -> each.serial() >= mark));
    }

    long open(
            long oid,
            boolean isWritable,
            Transaction transaction,
            Transaction.@Nullable View view) {
        memory.grow(DESCRIPTOR_BYTES);
        while (open.containsKey(firstFree)) {
            firstFree++;
        }
        open =
                open.with(
                        firstFree, new Descriptor(oid, isWritable, transaction, view, opened++, 0));
        return firstFree;
    }

    /// @param transaction the caller's; a query of the past has one of its own
    Descriptor require(long number, Transaction transaction) {
        Descriptor descriptor = open.get(number);
        if (descriptor == null || descriptor.transaction() != transaction) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_OBJECT, "invalid large-object descriptor: " + number);
        }
        return descriptor;
    }

    void noteRead() {
        hasRead = true;
    }

    void noteAwaited(AwaitedChange change) {
        unread = unread.with(change.oid(), change);
    }

    /// Records a read of the object's current version.
    void noteCurrentRead(long oid) {
        hasRead = true;
        unread = unread.without(oid);
    }

    @Nullable AwaitedChange unreadChange(long oid) {
        return unread.get(oid);
    }

    /// Whether the transaction has read the bytes or the size of some object.
    boolean hasRead() {
        return hasRead;
    }

    void move(long number, Descriptor old, long position) {
        open =
                open.with(
                        number,
                        new Descriptor(
                                old.oid(),
                                old.isWritable(),
                                old.transaction(),
                                old.view(),
                                old.serial(),
                                position));
    }

    void close(long number) {
        open = open.without(number);
        firstFree = Math.min(firstFree, number);
        memory.resize((long) DESCRIPTOR_BYTES * open.size());
    }

    void closeAll(Predicate<Descriptor> matches) {
        open.forEach((number, descriptor) -> {
            if (matches.test(descriptor)) {
                close(number);
            }
        });
    }

    private void restore(PersistentTreeMap<Long, Descriptor> earlier) {
        open = earlier;
        firstFree = 0;
        memory.force((long) DESCRIPTOR_BYTES * open.size());
    }

    @Override
    public void endTransaction(boolean committed) {
        hasRead = false;
        unread = PersistentTreeMap.empty();
        if (!open.isEmpty()) {
            restore(PersistentTreeMap.empty());
        }
    }

    @Override
    public void beforeCommit() {}

    @Override
    public void release(int savepointsLeft) {}

    @Override
    public void rollbackTo(int savepointsBefore) {}
}
