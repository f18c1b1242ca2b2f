package io.quorate.sql.session.utility;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.ResultColumn;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.session.prepared.StatementHandle;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Any statement that has no plan of its own.
final class UtilityPortal implements Portal {

    private final StatementHandle handle;
    private final Supplier<UtilityResult> statement;
    private @Nullable UtilityResult result;
    private @Nullable ArrayDeque<@Nullable Object[]> rows;

    UtilityPortal(StatementHandle handle, Supplier<UtilityResult> statement) {
        this.handle = handle;
        this.statement = statement;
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
            ran = statement.get();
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
            case UtilityResult.Copy copy -> copy.outcome();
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
