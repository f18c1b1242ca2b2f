package io.quorate.sql.session.portal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Prepared;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.UtilityStatement.Fetch;
import io.quorate.sql.row.Keys;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.type.value.Tids;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.ConstraintAccess;
import io.quorate.txn.internal.Transaction;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A cursor made by DECLARE. It computes rows as they are fetched. A scrollable one also keeps them, in
/// memory or on disk.
public final class DeclaredCursor extends NamedPortal {
    /// Beyond any row, and safe to add to a position.
    private static final long DISTANCE_MAX = Long.MAX_VALUE / 2;

    private final Portal source;

    /// The last of the computed rows: all of them if the cursor is scrollable.
    private final HeldRows rows;

    private final Workspace workspace;
    private final boolean scrollable;
    private final boolean binary;

    /// 0 before the first row, the number of rows plus one after the last.
    private long position;

    private long computed;
    private boolean exhausted;
    private boolean failed;

    /// The time in [RowMoves] at which it was opened; -1 unless it is updatable.
    private long watchesSince = -1;

    /// The snapshot of an updatable cursor.
    private Timestamp snapshot = Timestamp.ZERO;

    /// The rows up to this position may have lost their locks in a rollback to a savepoint.
    private long unlockedUpTo;

    /// The row at `position`, if there is one.
    private @Nullable Object @Nullable [] current;

    public DeclaredCursor(
            PortalOwner owner,
            String name,
            Prepared query,
            Portal source,
            boolean scrollable,
            boolean binary) {
        super(owner, name, query);
        this.source = source;
        this.workspace = owner.openWorkspace();
        this.rows = workspace.holdRows();
        this.scrollable = scrollable;
        this.binary = binary;
    }

    @Override
    public Outcome execute(int rowsMax, RowSink sink) {
        owner.requireUsable(statement());
        long wanted = rowsMax > 0 ? rowsMax : Long.MAX_VALUE;
        long read = read(1, wanted, sink);
        return read == wanted ? new Outcome.Suspended() : new Outcome.Complete("SELECT " + read);
    }

    @Override
    public Portal fetch(Fetch fetch) {
        long count = Math.clamp(fetch.count(), -DISTANCE_MAX, DISTANCE_MAX);
        return switch (fetch.direction()) {
            case FORWARD -> scan(count, fetch.move());
            case BACKWARD -> scan(-count, fetch.move());
            case ABSOLUTE -> {
                if (count < 0) {
                    materialize();
                }
                yield jump(count < 0 ? computed + 1 + count : count, fetch.move());
            }
            case RELATIVE -> jump(position + count, fetch.move());
        };
    }

    @Override
    public boolean isScrollable() {
        return scrollable;
    }

    @Override
    boolean isBinary() {
        return binary;
    }

    @Override
    void release() {
        unwatchMoves();
        source.close();
        owner.closeWorkspace(workspace);
    }

    /// Computes and keeps the remaining rows. A cursor that has failed stays so.
    public void materialize() {
        if (!exhausted && !failed) {
            compute(0, rows::add);
        }
    }

    void noteRollback() {
        unlockedUpTo = computed;
    }

    /// @param transaction whose last statement is the cursor's query
    void watchMoves(Transaction transaction) {
        if (source instanceof RowPortal portal
                && portal.plan().physical().columns().size() > columns().size()) {
            snapshot = transaction.statement().readTimestamp();
            watchesSince = owner.moves().now();
            owner.moves().watch();
        }
    }

    void unwatchMoves() {
        if (watchesSince >= 0) {
            watchesSince = -1;
            owner.moves().unwatch();
        }
    }

    /// The key of the table's current row, from the [columns][CursorRows] that follow the visible ones.
    @Nullable ByteSlice currentRowKey(Relation table, Schema schema, Transaction transaction) {
        if (!(source instanceof RowPortal portal
                && ((StatementHandle) statement()).statement() instanceof Query query)) {
            throw invalidState("is not a SELECT query");
        }
        List<OutputColumn> all = portal.plan().physical().columns();
        int[] slots =
                IntStream.range(columns().size(), all.size())
                        .filter(slot -> includes(all.get(slot).tableOid(), table, schema))
                        .toArray();
        if (slots.length != 1) {
            String problem =
                    slots.length > 1
                            ? "has multiple FOR UPDATE/SHARE references to"
                            : query.locking().isEmpty()
                                    ? "is not a simply updatable scan of"
                                    : "does not have a FOR UPDATE/SHARE reference to";
            throw invalidState(problem + " table \"" + table.name() + "\"");
        }
        if (failed) {
            throw notRunnable();
        }
        if (current == null) {
            throw invalidState("is not positioned on a row");
        }
        if (!(current[slots[0]] instanceof ByteSlice tid)) {
            return null;
        }
        ByteSlice key = Tids.keyOf(tid);
        TableDescriptor scanned = schema.table(all.get(slots[0]).tableOid());
        if (scanned != null
                && Hierarchy.tree(scanned, schema).stream()
                        .noneMatch(
                                member -> Keys.ofIndex(member, member.primary()).contains(key))) {
            throw invalidState("was opened before table \"" + table.name() + "\" was rewritten");
        }
        return presentKey(tid, !query.locking().isEmpty() && position > unlockedUpTo, transaction);
    }

    /// The key that a fetched row has now, or null if this transaction has deleted it. Throws if another row may have taken the key.
    private @Nullable ByteSlice presentKey(
            ByteSlice tid, boolean isLocked, Transaction transaction) {
        ByteSlice key = Tids.keyOf(tid);
        boolean knowsMoves = owner.moves().isCompleteSince(watchesSince);
        ByteSlice present = knowsMoves ? owner.moves().follow(key, watchesSince) : key;
        if (knowsMoves && (isLocked || snapshot.equals(transaction.statement().readTimestamp()))) {
            return present;
        }
        if (key.equals(present)
                && isVersion(
                        tid,
                        transaction
                                .statement()
                                .beforeStatement(() -> transaction.statement().get(key)))) {
            return key;
        }
        if (!knowsMoves) {
            throw new QuorateException(
                            ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                            "too many rows were deleted or moved for cursor \""
                                    + name()
                                    + "\" to follow its changed row")
                    .withHint("Change the row by its primary key.");
        }
        // The transaction's own changes lead from the fetched row only if no other commit came
        // between.
        ConstraintAccess versions = transaction.statement().constraints();
        ByteSlice committed = versions.getCommitted(key, transaction.statement().readTimestamp());
        if (isVersion(tid, committed)
                || Objects.equals(committed, versions.getCommitted(key, snapshot))) {
            return present;
        }
        throw new QuorateException(
                        ErrorCode.SERIALIZATION_FAILURE,
                        "could not serialize access due to concurrent update")
                .withDetail("The row has changed since cursor \"" + name() + "\" read it.")
                .withHint("Declare the cursor FOR UPDATE.");
    }

    private static boolean isVersion(ByteSlice tid, @Nullable ByteSlice value) {
        return value != null && Tids.ofRow(Tids.keyOf(tid), value).equals(tid);
    }

    /// Whether the table is the scanned one, or one of its partitions or inheritors.
    private static boolean includes(long scanned, Relation table, Schema schema) {
        TableDescriptor root = schema.table(scanned);
        return scanned == table.oid()
                || (root != null
                        && Hierarchy.tree(root, schema).stream()
                                .anyMatch(member -> member.oid() == table.oid()));
    }

    private @Nullable Object[] visible(@Nullable Object[] row) {
        return row.length > columns().size() ? Arrays.copyOf(row, columns().size()) : row;
    }

    private Portal jump(long target, boolean move) {
        if (target < position && !scrollable) {
            throw forwardOnly();
        }
        if (target > computed && !exhausted) {
            position = computed;
            read(1, target - position, _ -> {});
        } else {
            moveTo(target);
        }
        return scan(0, move);
    }

    /// A negative count scans backward, and 0 reads the current row again.
    private Portal scan(long count, boolean move) {
        if (count < 0 && !scrollable) {
            throw forwardOnly();
        }
        return new FetchPortal(
                columns(),
                move,
                Math.max(1, Math.abs(count)),
                (rowsMax, sink) -> read(Long.signum(count), rowsMax, sink));
    }

    private long read(int step, long rowsMax, RowSink sink) {
        if (failed) {
            throw notRunnable();
        }
        long read = 0;
        while (read < rowsMax) {
            if (step > 0 && position == computed && !exhausted) {
                read += stream(rowsMax - read, sink);
                continue;
            }
            moveTo(position + step);
            if (current == null) {
                break;
            }
            sink.row(visible(current));
            Cancellation.step();
            read++;
        }
        return read;
    }

    private long stream(long rowsMax, RowSink sink) {
        long before = position;
        compute(
                Math.clamp(rowsMax, 1, Integer.MAX_VALUE),
                row -> {
                    if (scrollable) {
                        rows.add(row);
                    }
                    current = row;
                    position++;
                    sink.row(visible(row));
                });
        return position - before;
    }

    private void moveTo(long target) {
        if (failed) {
            throw notRunnable();
        }
        if (target == position) {
            return;
        }
        if (rows.isOnDisk()) {
            // A spill file cannot be appended to once it has been read.
            materialize();
        }
        position = Math.clamp(target, 0, computed + 1);
        current =
                position == 0 || position > computed
                        ? null
                        : rows.get(position - 1 - (computed - rows.size()));
    }

    private void compute(int rowsMax, RowSink sink) {
        failed = true;
        try {
            Outcome outcome =
                    source.execute(
                            rowsMax,
                            row -> {
                                computed++;
                                sink.row(row);
                            });
            exhausted = outcome instanceof Outcome.Complete;
            if (exhausted) {
                source.close();
            } else {
                owner.suspended(name());
            }
            failed = false;
        } finally {
            if (failed) {
                // The cursor stays until a rollback, but nothing counts its page and row any more.
                current = null;
                source.close();
            }
        }
    }
}
