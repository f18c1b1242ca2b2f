package io.quorate.sql.session;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.ResultColumn;
import io.quorate.sql.parse.ast.UtilityStatement;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Any statement that has no plan of its own.
final class UtilityPortal implements Portal {
    private final SqlSession session;
    private final Utilities utilities;
    private final StatementHandle handle;
    private final @Nullable Object[] parameters;
    private @Nullable UtilityResult result;
    private @Nullable ArrayDeque<@Nullable Object[]> rows;

    UtilityPortal(
            SqlSession session,
            Utilities utilities,
            StatementHandle handle,
            @Nullable Object[] parameters) {
        this.session = session;
        this.utilities = utilities;
        this.handle = handle;
        this.parameters = parameters;
    }

    @Override
    public List<ResultColumn> columns() {
        return handle.columns();
    }

    @Override
    public boolean returnsRows() {
        return handle.returnsRows();
    }

    @Override
    public boolean readsFromClient() {
        return handle.statement() instanceof UtilityStatement.Copy copy && copy.from();
    }

    @Override
    public Outcome execute(int rowsMax, RowSink sink) {
        UtilityResult ran = result;
        if (ran == null) {
            session.beginRunning(handle.text());
            try {
                ran = utilities.run(handle, parameters);
            } catch (QuorateException error) {
                throw session.visible(error);
            }
            result = ran;
            if (ran instanceof UtilityResult.Delegated(Portal source)
                    && !typesOf(source).equals(typesOf(this))) {
                throw new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "the result type has changed since the portal was bound");
            }
        }
        return switch (ran) {
            case UtilityResult.Done done -> new Outcome.Complete(done.tag());
            case UtilityResult.Rows some -> give(some, rowsMax, sink);
            case UtilityResult.Delegated delegated -> delegated.portal().execute(rowsMax, sink);
            case UtilityResult.CopyIn copy -> new Outcome.CopyIn(copy.sink());
            case UtilityResult.CopyOut copy -> new Outcome.CopyOut(copy.source());
        };
    }

    @Override
    public void close() {
        if (result instanceof UtilityResult.Delegated delegated) {
            delegated.portal().close();
        }
    }

    private static List<Integer> typesOf(Portal portal) {
        return portal.columns().stream().map(ResultColumn::typeOid).toList();
    }

    private Outcome give(UtilityResult.Rows some, int rowsMax, RowSink sink) {
        ArrayDeque<@Nullable Object[]> left = rows;
        if (left == null) {
            left = new ArrayDeque<>(some.rows());
            rows = left;
        }
        for (int i = 0; (rowsMax <= 0 || i < rowsMax) && !left.isEmpty(); i++) {
            sink.row(left.remove());
        }
        return left.isEmpty() ? new Outcome.Complete(some.tag()) : new Outcome.Suspended();
    }
}
