package io.quorate.sql.session.utility;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.bind.Binder;
import io.quorate.sql.bind.resolve.CursorRows;
import io.quorate.sql.bind.scope.DeclaredParameters;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.session.portal.Cursors;
import io.quorate.sql.session.portal.DeclaredCursor;
import io.quorate.sql.session.portal.NamedPortal;
import io.quorate.sql.session.portal.RowPortal;
import io.quorate.sql.session.portal.RowPortals;
import io.quorate.sql.session.prepared.SessionMemory;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.Savepoints;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.session.transaction.TransactionBlock;
import io.quorate.sql.type.value.HeapSize;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// DECLARE, FETCH, MOVE and CLOSE.
final class CursorStatements {
    private final SessionScope session;
    private final RowPortals portals;
    private final SessionMemory memory;
    private final TransactionBlock block;
    private final Savepoints savepoints;
    private final Cursors cursors;

    CursorStatements(
            SessionScope session, RowPortals portals, SessionMemory memory, Cursors cursors) {
        this.session = session;
        SessionTransaction transactions = session.transactions();
        this.portals = portals;
        this.memory = memory;
        block = transactions.block();
        savepoints = transactions.savepoints();
        this.cursors = cursors;
    }

    String declare(
            UtilityStatement.DeclareCursor declare,
            String text,
            DeclaredParameters types,
            @Nullable Object[] values) {
        refuseUnsupported(declare);
        String name = declare.name().text();
        if (!declare.hold() && !block.isInBlock()) {
            throw new QuorateException(
                    ErrorCode.NO_ACTIVE_SQL_TRANSACTION,
                    "DECLARE CURSOR can only be used in transaction blocks");
        }
        cursors.requireFree(name);
        StatementHandle statement = portals.planner().prepare(text, declare, types).asInner();
        memory.shareTree(statement);
        RowPortal query = portals.open(statement, values);
        try {
            query.declare();
        } catch (RuntimeException | Error failure) {
            query.close();
            throw failure;
        }
        // The columns are final only now: the query may have waited for a schema change.
        boolean scrollable = !Boolean.FALSE.equals(declare.scroll());
        List<OutputColumn> visible =
                Check.present(statement.outputs(), "it is a query").stream()
                        .filter(column -> !column.name().equals(CursorRows.COLUMN_NAME))
                        .toList();
        DeclaredCursor cursor =
                new DeclaredCursor(
                        cursors,
                        name,
                        StatementHandle.ofUtility(session, declare.query(), text, visible),
                        query,
                        scrollable,
                        declare.binary());
        try {
            if (!query.isStable()) {
                cursor.materialize();
            }
        } catch (RuntimeException | Error failure) {
            cursor.close();
            throw failure;
        }
        cursors.add(
                cursor,
                HeapSize.of(values) + statement.treeBytes() + statement.planBytes(),
                declare.hold(),
                savepoints.count());
        return "DECLARE CURSOR";
    }

    private static void refuseUnsupported(UtilityStatement.DeclareCursor declare) {
        Query query = declare.query();
        if (Binder.changesData(query)) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "DECLARE CURSOR must not contain data-modifying statements in WITH");
        }
        if (query.locking().isEmpty()) {
            return;
        }
        String strength = query.locking().getFirst().strength().name().replace('_', ' ');
        boolean scroll = Boolean.TRUE.equals(declare.scroll());
        if (declare.hold() || scroll) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            (declare.hold()
                                            ? "DECLARE CURSOR WITH HOLD ... FOR "
                                            : "DECLARE SCROLL CURSOR ... FOR ")
                                    + strength
                                    + " is not supported")
                    .withDetail(
                            declare.hold()
                                    ? "Holdable cursors must be READ ONLY."
                                    : "Scrollable cursors must be READ ONLY.");
        }
    }

    UtilityResult fetch(UtilityStatement.Fetch fetch) {
        return new UtilityResult.Delegated(cursors.require(fetch.cursor().text()).fetch(fetch));
    }

    /// What FETCH returns; null for MOVE, and while there is no such cursor.
    @Nullable StatementHandle statementOf(UtilityStatement.Fetch fetch) {
        NamedPortal cursor = cursors.find(fetch.cursor().text());
        return fetch.move() || cursor == null ? null : (StatementHandle) cursor.statement();
    }

    String close(UtilityStatement.CloseCursor close) {
        var name = close.name();
        if (name == null) {
            cursors.closeAll();
            return "CLOSE CURSOR ALL";
        }
        cursors.require(name.text()).close();
        return "CLOSE CURSOR";
    }
}
