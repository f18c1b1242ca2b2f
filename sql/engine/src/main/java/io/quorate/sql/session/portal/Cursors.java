package io.quorate.sql.session.portal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.MemoryAccount.Reservation;
import io.quorate.sql.api.Prepared;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView.OpenCursor;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.parse.ast.SessionStatement;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.parse.ast.UtilityStatement.Fetch;
import io.quorate.sql.session.prepared.SessionMemory;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.prepared.StatementKinds;
import io.quorate.sql.session.service.Workspaces;
import io.quorate.sql.session.setting.RestrictedOperation;
import io.quorate.sql.session.setting.SessionRoles;
import io.quorate.sql.session.transaction.ActiveTransaction;
import io.quorate.sql.session.transaction.SessionClock;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.session.transaction.TransactionBlock;
import io.quorate.sql.session.transaction.TransactionListener;
import io.quorate.sql.session.transaction.UndoLog;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A session's cursors and protocol portals by name. Each ends with its transaction, or with a rollback
/// to an earlier savepoint; a cursor WITH HOLD survives a commit.
public final class Cursors implements PortalOwner, TransactionListener {
    /// A portal with its operators.
    private static final int PORTAL_BYTES = 2 << 10;

    private final ActiveTransaction active;
    private final TransactionBlock block;
    private final SessionClock clock;
    private final SessionMemory memory;
    private final Workspaces workspaces;
    private final RowMoves moves;
    private final SessionRoles roles;
    private final NavigableMap<String, Entry> open = new TreeMap<>();

    /// The restricted operations that have opened cursors, by the cursor's name.
    private final Map<String, RestrictedOperation> openers = new TreeMap<>();

    private enum Lifetime {
        TRANSACTION,
        SESSION_IF_COMMITTED,
        SESSION
    }

    /// @param savepoints how many savepoints enclose the portal
    private record Entry(NamedPortal portal, Lifetime lifetime, int savepoints, Charge charge) {}

    /// @param bytes of its statement and parameters
    private record Charge(Reservation memory, long bytes) {}

    public Cursors(
            SessionTransaction transactions,
            SessionRoles roles,
            SessionMemory memory,
            Workspaces workspaces) {
        this.roles = roles;
        active = transactions.active();
        block = transactions.block();
        clock = transactions.clock();
        this.memory = memory;
        this.workspaces = workspaces;
        moves = new RowMoves(memory.state());
        transactions
                .undo()
                .register(EnumSet.allOf(UndoLog.Scope.class), moves::now, moves::rollbackTo);
    }

    @Override
    public RowMoves moves() {
        return moves;
    }

    /// Closes the portal and throws if there is no memory for it.
    ///
    /// @param hold whether the portal outlives a commit
    /// @param savepoints how many exist now
    public void add(NamedPortal portal, long parameterBytes, boolean hold, int savepoints) {
        requireFree(portal.name());
        open.put(
                portal.name(),
                new Entry(
                        portal,
                        hold ? Lifetime.SESSION_IF_COMMITTED : Lifetime.TRANSACTION,
                        savepoints,
                        charge(portal, parameterBytes)));
        Transaction transaction = active.current();
        if (portal instanceof DeclaredCursor cursor && transaction != null) {
            cursor.watchMoves(transaction);
        }
        RestrictedOperation operation = roles.restriction();
        if (operation != null && operation.guardsSession()) {
            operation.onEnd(
                    () -> closeIf(entry -> openers.get(entry.portal().name()) == operation));
            openers.put(portal.name(), operation);
        }
    }

    private Charge charge(NamedPortal portal, long parameterBytes) {
        StatementHandle handle = (StatementHandle) portal.statement();
        long bytes =
                PORTAL_BYTES
                        + parameterBytes
                        + handle.treeBytes()
                        + handle.planBytes()
                        + handle.text().length()
                        + 2L * portal.name().length();
        if (portal.name().isEmpty()) {
            return new Charge(memory.running().open("a portal"), bytes);
        }
        try {
            return new Charge(memory.state().reserve("a cursor or portal", bytes), bytes);
        } catch (QuorateException refused) {
            portal.close();
            throw refused;
        }
    }

    /// The unnamed portal is statement memory during its request. One that outlives it takes that charge over.
    public void chargeUnnamed() {
        Entry entry = open.get("");
        if (entry != null) {
            Reservation held = entry.charge().memory();
            held.force(Math.max(held.bytes(), entry.charge().bytes()));
        }
    }

    @Override
    public void suspended(String name) {
        Entry entry = open.get(name);
        if (entry != null) {
            entry.charge().memory().growTo(entry.charge().bytes() + memory.statement().peakBytes());
        }
    }

    /// 42P03 where the name is taken.
    public void requireFree(String name) {
        if (open.containsKey(name)) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_CURSOR, "cursor \"" + name + "\" already exists");
        }
    }

    public @Nullable NamedPortal find(String name) {
        Entry entry = open.get(name);
        return entry == null ? null : entry.portal();
    }

    /// Whether the statement is a FETCH from a BINARY cursor.
    public boolean fetchesBinary(StatementHandle handle) {
        NamedPortal cursor =
                utilityOf(handle) instanceof Fetch fetch ? find(fetch.cursor().text()) : null;
        return cursor != null && cursor.isBinary();
    }

    /// 34000 where there is none, and 42501 for one that a restricted operation has not opened itself.
    public NamedPortal require(String name) {
        NamedPortal portal = find(name);
        if (portal == null) {
            throw new QuorateException(
                    ErrorCode.INVALID_CURSOR_NAME, "cursor \"" + name + "\" does not exist");
        }
        if (openers.get(name) != roles.restriction()) {
            roles.requireUnrestricted("use cursor \"" + name + "\"");
        }
        return portal;
    }

    /// See [io.quorate.sql.function.CallContext#currentRowKey].
    public @Nullable ByteSlice currentRowKey(
            String name, long tableOid, Schema schema, Transaction transaction) {
        NamedPortal portal = require(name);
        if (Check.present(open.get(name), "it was found").lifetime() == Lifetime.SESSION) {
            throw portal.invalidState("is held from a previous transaction");
        }
        if (!(portal instanceof DeclaredCursor cursor)) {
            throw portal.invalidState("was not opened by DECLARE or OPEN");
        }
        return cursor.currentRowKey(
                Check.present(schema.relation(tableOid), "it is being changed"),
                schema,
                transaction);
    }

    /// For `pg_cursors`, without the unnamed portal.
    public List<OpenCursor> listed() {
        List<OpenCursor> listed = new ArrayList<>();
        open.forEach((name, entry) -> {
            if (!name.isEmpty()) {
                NamedPortal portal = entry.portal();
                String text = ((StatementHandle) portal.statement()).text();
                boolean holdable = entry.lifetime() != Lifetime.TRANSACTION;
                listed.add(
                        new OpenCursor(
                                name,
                                text,
                                holdable,
                                portal.isBinary(),
                                portal.isScrollable(),
                                portal.openedMicros()));
            }
        });
        return listed;
    }

    /// Whether no portal or cursor is open besides the one that runs.
    public boolean hasAtMostOne() {
        return open.size() <= 1;
    }

    /// Whether a cursor of DECLARE or OPEN is open.
    public boolean hasDeclared() {
        for (Entry entry : open.values()) {
            if (entry.portal() instanceof DeclaredCursor) {
                return true;
            }
        }
        return false;
    }

    public void closeAll() {
        closeIf(_ -> true);
    }

    /// Computes the remaining rows of cursors WITH HOLD, while their transaction can still read.
    @Override
    public void beforeCommit() {
        for (Entry entry : open.values()) {
            if (entry.lifetime() == Lifetime.SESSION_IF_COMMITTED
                    && entry.portal() instanceof DeclaredCursor cursor) {
                cursor.materialize();
                cursor.unwatchMoves();
            }
        }
    }

    @Override
    public void endTransaction(boolean committed) {
        if (open.isEmpty()) {
            return;
        }
        closeIf(entry ->
                committed
                        ? entry.lifetime() == Lifetime.TRANSACTION
                        : entry.lifetime() != Lifetime.SESSION);
        open.replaceAll(
                (_, entry) -> new Entry(entry.portal(), Lifetime.SESSION, 0, entry.charge()));
    }

    /// RELEASE: what was opened under the released savepoints now belongs to the enclosing one.
    @Override
    public void release(int savepointsLeft) {
        open.replaceAll((_, entry) ->
                new Entry(
                        entry.portal(),
                        entry.lifetime(),
                        Math.min(entry.savepoints(), savepointsLeft),
                        entry.charge()));
    }

    @Override
    public void rollbackTo(int savepointsBefore) {
        closeIf(entry -> entry.savepoints() > savepointsBefore);
        for (Entry entry : open.values()) {
            if (entry.portal() instanceof DeclaredCursor cursor) {
                cursor.noteRollback();
            }
        }
    }

    @Override
    public void requireUsable(Prepared statement) {
        StatementHandle handle = (StatementHandle) statement;
        if (handle.hasPlan()
                || (!handle.isEmpty() && !StatementKinds.endsFailure(handle.statement()))) {
            block.requireUsable();
        }
    }

    /// A suspended portal without its own snapshot would see the writes of a later statement, so it is
    /// materialized first.
    @Override
    public void starting(Prepared statement) {
        if (open.size() <= 1) {
            return;
        }
        boolean keepsView = keepsView((StatementHandle) statement);
        for (Entry entry : List.copyOf(open.values())) {
            // A suspended FETCH also depends on its cursor's position.
            if (entry.portal() instanceof BoundPortal bound
                    && (!keepsView
                            || utilityOf((StatementHandle) bound.statement()) instanceof Fetch)) {
                bound.materialize();
            }
        }
    }

    @Override
    public long clockMicros() {
        return clock.nowMicros();
    }

    @Override
    public void closed(String name) {
        openers.remove(name);
        Entry gone = open.remove(name);
        if (gone != null) {
            gone.charge().memory().release();
        }
    }

    @Override
    public Workspace openWorkspace() {
        return workspaces.open();
    }

    @Override
    public void closeWorkspace(@Nullable Workspace workspace) {
        workspaces.close(workspace);
    }

    /// Whether the portals that survive the statement still read the same data after it.
    private boolean keepsView(StatementHandle handle) {
        if (handle.hasPlan()) {
            return !handle.writes() && active.isolation() != Isolation.READ_COMMITTED;
        }
        Statement utility = utilityOf(handle);
        return utility == null
                || StatementKinds.endsFailure(utility)
                || utility instanceof Fetch
                || utility instanceof SessionStatement.ShowRegions
                || utility instanceof UtilityStatement.CloseCursor
                || utility instanceof UtilityStatement.Deallocate
                || utility instanceof SessionStatement.ShowNodes
                || utility instanceof SessionStatement.ShowHealth
                || utility instanceof SessionStatement.ShowJobs
                || utility instanceof SessionStatement.Show;
    }

    private static @Nullable Statement utilityOf(StatementHandle handle) {
        return handle.hasPlan() || handle.isEmpty() ? null : handle.statement();
    }

    private void closeIf(Predicate<Entry> condition) {
        // A portal that closes removes itself, which an iterator would not survive.
        for (Map.Entry<String, Entry> each = open.firstEntry();
                each != null;
                each = open.higherEntry(each.getKey())) {
            if (condition.test(each.getValue())) {
                each.getValue().portal().close();
            }
        }
    }
}
