package io.quorate.sql.session.portal;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Prepared;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.parse.ast.UtilityStatement.Fetch;
import io.quorate.sql.session.prepared.StatementHandle;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A portal made by Bind. It computes rows as the client asks for them, until it is [#materialize]d.
public final class BoundPortal extends NamedPortal {
    private final Portal source;
    private State state = State.NEW;
    private long rowsRead;
    private @Nullable Workspace workspace;
    private @Nullable Remainder remainder;

    private enum State {
        NEW,
        SUSPENDED,
        EXHAUSTED,

        /// Running now, failed, or a command that has completed.
        NOT_RUNNABLE
    }

    /// The rows that the client has not read yet.
    ///
    /// @param end returns the outcome that followed them, or throws the error
    private record Remainder(RowSource rows, Supplier<Outcome> end) {}

    public BoundPortal(PortalOwner owner, String name, Prepared statement, Portal source) {
        super(owner, name, statement);
        this.source = source;
    }

    @Override
    public boolean readsFromClient() {
        return source.readsFromClient();
    }

    @Override
    public void takeSnapshot() {
        if (state == State.NEW
                && ((StatementHandle) statement()).isQuery()
                && source instanceof QueryPortal query) {
            owner.starting(statement());
            state = State.NOT_RUNNABLE;
            query.declare();
            keepSuspended();
            state = State.SUSPENDED;
        }
    }

    private void keepSuspended() {
        try {
            owner.suspended(name());
        } catch (QuorateException refused) {
            // The portal stays until a rollback, but nothing counts its pages any more.
            source.close();
            throw refused;
        }
    }

    @Override
    public Outcome execute(int rowsMax, RowSink sink) {
        owner.requireUsable(statement());
        if (state == State.NOT_RUNNABLE) {
            throw notRunnable();
        }
        if (state == State.NEW) {
            owner.starting(statement());
        }
        state = State.NOT_RUNNABLE;
        long before = rowsRead;
        RowSink counting =
                row -> {
                    rowsRead++;
                    sink.row(row);
                };
        Outcome outcome =
                remainder == null
                        ? source.execute(rowsMax, counting)
                        : replay(remainder, rowsMax, counting);
        // A statement that is its own transaction may have committed, which closes its portal.
        if (outcome instanceof Outcome.Suspended && isOpen()) {
            keepSuspended();
        }
        if (returnsRows() || statement().isEmpty()) {
            state = outcome instanceof Outcome.Suspended ? State.SUSPENDED : State.EXHAUSTED;
        }
        if (before > 0
                && outcome instanceof Outcome.Complete(String tag)
                && tag.startsWith("SELECT")) {
            return new Outcome.Complete("SELECT " + (rowsRead - before));
        }
        return outcome;
    }

    /// Computes a suspended portal's remaining rows now, before the state that it reads changes. They
    /// spill to disk beyond `work_mem`. An error among them is raised when the client reaches it. Does nothing
    /// for a query that keeps its own snapshot.
    public void materialize() {
        if (state != State.SUSPENDED
                || remainder != null
                || (source instanceof QueryPortal query && query.isStable())) {
            return;
        }
        state = State.NOT_RUNNABLE;
        workspace = owner.openWorkspace();
        HeldRows rows = workspace.holdRows();
        Supplier<Outcome> end;
        try {
            Outcome outcome = source.execute(0, rows::add);
            end = () -> outcome;
        } catch (QuorateException error) {
            Cancellation.check();
            end =
                    () -> {
                        throw error;
                    };
        }
        source.close();
        remainder = new Remainder(rows.read(), end);
        state = State.SUSPENDED;
    }

    @Override
    public Portal fetch(Fetch fetch) {
        if (!returnsRows()) {
            throw notRunnable();
        }
        long distance =
                switch (fetch.direction()) {
                    case FORWARD, RELATIVE -> fetch.count();
                    case BACKWARD -> -fetch.count();
                    case ABSOLUTE -> fetch.count() - rowsRead;
                };
        if (distance <= 0) {
            throw forwardOnly();
        }
        long count =
                switch (fetch.direction()) {
                    case FORWARD, BACKWARD -> distance;
                    case ABSOLUTE, RELATIVE -> 1;
                };
        read(distance - count, _ -> {});
        return new FetchPortal(columns(), fetch.move(), count, this::read);
    }

    @Override
    void release() {
        remainder = null;
        owner.closeWorkspace(workspace);
        source.close();
    }

    private long read(long rowsMax, RowSink sink) {
        long before = rowsRead;
        while (state != State.EXHAUSTED && rowsRead - before < rowsMax) {
            execute((int) Math.min(rowsMax - (rowsRead - before), Integer.MAX_VALUE), sink);
        }
        return rowsRead - before;
    }

    private static Outcome replay(Remainder rest, int rowsMax, RowSink sink) {
        for (int i = 0; rowsMax <= 0 || i < rowsMax; i++) {
            @Nullable Object[] row = rest.rows().next();
            if (row == null) {
                return rest.end().get();
            }
            Cancellation.step();
            sink.row(row);
        }
        return new Outcome.Suspended();
    }
}
