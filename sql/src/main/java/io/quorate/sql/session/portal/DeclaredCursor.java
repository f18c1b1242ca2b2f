package io.quorate.sql.session.portal;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Prepared;
import io.quorate.sql.parse.ast.UtilityStatement.Fetch;
import io.quorate.sql.spill.HeldRows;
import io.quorate.sql.spill.Workspace;

/// A cursor made by DECLARE. Its query has run to the end; the rows are held in memory or on disk.
public final class DeclaredCursor extends NamedPortal {
    private final HeldRows rows;
    private final Workspace workspace;
    private final boolean scrollable;

    /// 0 before the first row, the number of rows plus one after the last.
    private long position;

    /// @param workspace holds the rows; closed with the cursor
    public DeclaredCursor(
            PortalOwner owner,
            String name,
            Prepared query,
            HeldRows rows,
            Workspace workspace,
            boolean scrollable) {
        super(owner, name, query);
        this.rows = rows;
        this.workspace = workspace;
        this.scrollable = scrollable;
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
        long count = Math.clamp(fetch.count(), -rows.size() - 1, rows.size() + 1);
        return switch (fetch.direction()) {
            case FORWARD -> scan(count, fetch.move());
            case BACKWARD -> scan(-count, fetch.move());
            case ABSOLUTE -> jump(count < 0 ? rows.size() + 1 + count : count, fetch.move());
            case RELATIVE -> jump(position + count, fetch.move());
        };
    }

    @Override
    public boolean isScrollable() {
        return scrollable;
    }

    @Override
    void release() {
        owner.closeWorkspace(workspace);
    }

    private Portal jump(long target, boolean move) {
        if (target < position && !scrollable) {
            throw forwardOnly();
        }
        position = Math.clamp(target, 0, rows.size() + 1);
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
        for (long read = 0; read < rowsMax; read++) {
            position = Math.clamp(position + step, 0, rows.size() + 1);
            if (position == 0 || position > rows.size()) {
                return read;
            }
            Cancellation.step();
            sink.row(rows.get(position - 1));
        }
        return rowsMax;
    }
}
