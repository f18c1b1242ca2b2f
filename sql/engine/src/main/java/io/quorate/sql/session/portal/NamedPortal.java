package io.quorate.sql.session.portal;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Prepared;
import io.quorate.sql.api.ResultColumn;
import io.quorate.sql.parse.ast.UtilityStatement.Fetch;
import java.util.List;

/// A portal that its session finds by name until it is closed.
public abstract sealed class NamedPortal implements Portal permits BoundPortal, DeclaredCursor {
    final PortalOwner owner;
    private final String name;
    private final Prepared statement;
    private final long openedMicros;
    private boolean open = true;

    NamedPortal(PortalOwner owner, String name, Prepared statement) {
        this.owner = owner;
        this.name = name;
        this.statement = statement;
        openedMicros = owner.clockMicros();
    }

    /// Starts a FETCH or MOVE. The position advances as the returned portal is executed.
    public abstract Portal fetch(Fetch fetch);

    /// Frees what the portal holds. Called once.
    abstract void release();

    public long openedMicros() {
        return openedMicros;
    }

    public boolean isScrollable() {
        return false;
    }

    boolean isBinary() {
        return false;
    }

    public String name() {
        return name;
    }

    public Prepared statement() {
        return statement;
    }

    @Override
    public List<ResultColumn> columns() {
        return statement.columns();
    }

    @Override
    public boolean returnsRows() {
        return statement.returnsRows();
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public void close() {
        if (open) {
            open = false;
            owner.closed(name);
            release();
        }
    }

    QuorateException invalidState(String predicate) {
        return new QuorateException(
                ErrorCode.INVALID_CURSOR_STATE, "cursor \"" + name + "\" " + predicate);
    }

    QuorateException notRunnable() {
        return new QuorateException(
                ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                "portal \"" + name + "\" cannot be run");
    }

    static QuorateException forwardOnly() {
        return new QuorateException(
                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE, "cursor can only scan forward")
                .withHint("Declare it with SCROLL option to enable backward scan.");
    }
}
