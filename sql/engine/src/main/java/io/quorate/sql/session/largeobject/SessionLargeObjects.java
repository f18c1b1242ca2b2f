package io.quorate.sql.session.largeobject;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.MemoryAccount;
import io.quorate.sql.access.PastAccess;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.function.LargeObjectCalls;
import io.quorate.sql.largeobject.LargeObject;
import io.quorate.sql.largeobject.LargeObjectData;
import io.quorate.sql.largeobject.LargeObjectIds;
import io.quorate.sql.largeobject.LargeObjectStore;
import io.quorate.sql.largeobject.RoleLocks;
import io.quorate.sql.session.largeobject.Descriptors.Descriptor;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.ActiveTransaction;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Carries out a session's calls on large objects. A change is a statement inside the calling one, like that of a volatile
/// routine. `lo_get` reads what the calling statement sees, and a read-only descriptor keeps that view.
public final class SessionLargeObjects {
    private final LargeObjectIds ids;
    private final SchemaManager schemas;
    private final SessionScope session;
    private final ActiveTransaction active;
    private final Descriptors descriptors;
    private final Runnable requireSessionTransaction;

    /// A version of an object, and a view that shows it.
    ///
    /// @param writer null if there is no such object
    private record Version(@Nullable Timestamp writer, Transaction.View view) {}

    /// The statement that calls a function.
    public interface Caller {
        /// Puts the statement aside. The result resumes it.
        Runnable suspend(boolean sharesView);
    }

    /// @param requireSessionTransaction restarts a statement that was to commit by itself
    public SessionLargeObjects(
            LargeObjectIds ids,
            SchemaManager schemas,
            SessionScope session,
            MemoryAccount memory,
            Runnable requireSessionTransaction) {
        this.ids = ids;
        this.schemas = schemas;
        this.session = session;
        this.requireSessionTransaction = requireSessionTransaction;
        active = session.transactions().active();
        descriptors =
                new Descriptors(session.transactions().undo(), memory.open("an open large object"));
        session.transactions().completion().addListener(descriptors);
    }

    public LargeObjectCalls callsOf(Caller caller, Transaction transaction) {
        return new Calls(caller, transaction);
    }

    private final class Calls implements LargeObjectCalls {
        private final Caller caller;
        private final Transaction transaction;
        private final LargeObjectStore store;

        Calls(Caller caller, Transaction transaction) {
            this.caller = caller;
            this.transaction = transaction;
            store = new LargeObjectStore(transaction, session.login().database());
        }

        @Override
        public long create(long wanted, ByteSlice content) {
            return change(() -> {
                long owner = session.principal().oid();
                RoleLocks.keep(
                        owner,
                        session.transactions().locks(),
                        session.transactions().visibleSchema()::newestSchema);
                long oid = wanted != 0 ? wanted : ids.next(each -> store.find(each) != null);
                store.create(oid, owner);
                store.data(oid).write(0, content);
                return oid;
            });
        }

        @Override
        public void unlink(long oid) {
            change(() -> {
                store.lock(oid).requireOwner(session.principal());
                store.delete(oid);
                return oid;
            });
            descriptors.closeAll(each -> each.oid() == oid);
        }

        @Override
        public ByteSlice get(long oid, long position, int length) {
            descriptors.noteCurrentRead(oid);
            return nested(
                    true,
                    () -> {
                        authorize(store.require(oid), false, transaction);
                        return store.data(oid).read(valid(position), length);
                    });
        }

        @Override
        public void put(long oid, long position, ByteSlice bytes) {
            change(
                    oid,
                    position,
                    bytes.length(),
                    object -> {
                        authorize(object, true, transaction);
                        store.data(oid).write(valid(position), bytes);
                    });
        }

        @Override
        public long open(long oid, boolean isWritable) {
            requireSessionTransaction.run();
            if (isWritable && !active.readsPast()) {
                authorize(readCurrent(() -> store.require(oid)), true, transaction);
                return descriptors.open(oid, true, transaction, null);
            }
            return nested(
                    true,
                    () -> {
                        authorize(store.require(oid), isWritable, transaction);
                        return descriptors.open(
                                oid, isWritable, transaction, transaction.statement().view());
                    });
        }

        @Override
        public void close(long number) {
            descriptors.require(number, transaction);
            descriptors.close(number);
        }

        @Override
        public ByteSlice read(long number, int length) {
            Descriptor open = descriptors.require(number, transaction);
            ByteSlice bytes =
                    readThrough(open, () -> store.data(open.oid()).read(open.position(), length));
            descriptors.move(number, open, open.position() + bytes.length());
            return bytes;
        }

        @Override
        public void write(long number, ByteSlice bytes) {
            Descriptor open = writable(number);
            change(
                    open.oid(),
                    open.position(),
                    bytes.length(),
                    _ -> store.data(open.oid()).write(open.position(), bytes));
            descriptors.move(number, open, open.position() + bytes.length());
        }

        @Override
        public long position(long number) {
            return descriptors.require(number, transaction).position();
        }

        @Override
        public void seek(long number, long position) {
            descriptors.move(number, descriptors.require(number, transaction), valid(position));
        }

        @Override
        public long size(long number) {
            Descriptor open = descriptors.require(number, transaction);
            return readThrough(open, store.data(open.oid())::size);
        }

        @Override
        public void truncate(long number, long size) {
            change(
                    writable(number).oid(),
                    size,
                    LargeObjectData.BYTES_MAX,
                    object -> store.data(object.oid()).truncate(size));
        }

        private Descriptor writable(long number) {
            Descriptor open = descriptors.require(number, transaction);
            if (!open.isWritable()) {
                throw new QuorateException(
                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "large object descriptor " + number + " was not opened for writing");
            }
            return open;
        }

        private <T> T readThrough(Descriptor open, Supplier<T> read) {
            descriptors.noteRead();
            Transaction.View view = open.view();
            if (view == null) {
                descriptors.noteCurrentRead(open.oid());
                return readCurrent(read);
            }
            List<T> result = new ArrayList<>(1);
            view.read(() -> result.add(read.get()));
            return result.getFirst();
        }

        /// As in PostgreSQL, REPEATABLE READ sees later commits here. A SERIALIZABLE or read-only transaction keeps its snapshot.
        private <T> T readCurrent(Supplier<T> read) {
            boolean leavesSnapshot =
                    active.isolation() == Isolation.REPEATABLE_READ && !active.isReadOnly();
            return nested(
                    false,
                    () -> {
                        transaction.beginStatement();
                        return leavesSnapshot
                                ? transaction.statement().constraints().atLatest(read)
                                : read.get();
                    });
        }

        /// Changes a range of an object's bytes. After a read, the position or the bytes may derive from the current version. So if the
        /// transaction has to wait for a newer version, it cannot change the pages that differ there until it has read again.
        private void change(long oid, long position, long length, Consumer<LargeObject> work) {
            Version seen =
                    descriptors.hasRead()
                            ? nested(
                                    false,
                                    () ->
                                            store.inStatement(() ->
                                                    new Version(
                                                            store.lastWriter(oid), currentView())))
                            : null;
            change(() -> {
                LargeObjectStore.Header locked = store.lockHeader(oid);
                if (seen != null && !locked.writer().equals(seen.writer())) {
                    descriptors.noteAwaited(new AwaitedChange(oid, seen.view(), currentView()));
                }
                // Privileges and the range are checked first. A failure undoes the writes.
                work.accept(locked.object());
                AwaitedChange unread = descriptors.unreadChange(oid);
                if (unread != null && length > 0) {
                    unread.requireUntouched(store, position, length);
                }
                return oid;
            });
        }

        private Transaction.View currentView() {
            return transaction.statement().view();
        }

        private long change(Supplier<Long> work) {
            if (active.isReadOnly() || active.readsPast()) {
                throw active.readOnlyError("change a large object");
            }
            requireSessionTransaction.run();
            session.transactions().guard().readLocks().beginWriting();
            return nested(false, () -> store.inStatement(work));
        }

        private <T> T nested(boolean sharesView, Supplier<T> work) {
            Runnable resume = caller.suspend(sharesView);
            try {
                return work.get();
            } finally {
                resume.run();
            }
        }
    }

    private void authorize(LargeObject object, boolean writes, Transaction own) {
        Principal principal = session.principal();
        object.require(principal, Right.SELECT);
        if (writes) {
            object.require(principal, Right.UPDATE);
        }
        PastAccess past = active.pastAccessOf(principal);
        if (past != null) {
            requireThenAndNow(object, past, own);
            Principal borrower = active.borrower();
            if (borrower != null && !past.isShared()) {
                requireThenAndNow(object, past.of(borrower), own);
            }
        }
    }

    /// A snapshot of the past must not undo a REVOKE. An object that has been deleted since is only
    /// for its last owner, also if a new object has taken its oid.
    private void requireThenAndNow(LargeObject old, PastAccess role, Transaction own) {
        if (role.now().isSuperuser()) {
            return;
        }
        old.require(role.then(), Right.SELECT);
        Transaction reader = schemas.begin(true);
        try {
            long database = session.login().database();
            LargeObjectStore present = new LargeObjectStore(reader, database);
            Timestamp writer = new LargeObjectStore(own, database).lastWriter(old.oid());
            LargeObject deleted =
                    own.start().equals(writer)
                                    || Objects.equals(writer, present.lastWriter(old.oid()))
                            ? null
                            : present.beforeDeletion(
                                    old, own.statement().readTimestamp(), schemas::versions);
            LargeObject now = deleted == null ? present.find(old.oid()) : null;
            if (now == null) {
                Objects.requireNonNullElse(deleted, old).requireOwner(role.now());
            } else {
                now.require(role.now(), Right.SELECT);
            }
        } finally {
            reader.rollback();
        }
    }

    private static long valid(long position) {
        if (position < 0 || position > LargeObjectData.BYTES_MAX) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "invalid large object seek target: " + position);
        }
        return position;
    }
}
