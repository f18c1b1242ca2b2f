package io.quorate.sql.session.portal;

import io.quorate.sql.api.Portal;
import io.quorate.sql.api.ResultColumn;
import java.util.List;

/// One FETCH or MOVE, which streams rows from a named portal.
final class FetchPortal implements Portal {
    private final List<ResultColumn> columns;
    private final boolean move;
    private final long count;
    private final Reader reader;
    private long fetched;

    interface Reader {
        /// Passes up to `rowsMax` rows, which is positive, to the sink and returns how many.
        long read(long rowsMax, RowSink sink);
    }

    FetchPortal(List<ResultColumn> columns, boolean move, long count, Reader reader) {
        this.columns = move ? List.of() : columns;
        this.move = move;
        this.count = count;
        this.reader = reader;
    }

    @Override
    public List<ResultColumn> columns() {
        return columns;
    }

    @Override
    public boolean returnsRows() {
        return !move;
    }

    @Override
    public Outcome execute(int rowsMax, RowSink sink) {
        long wanted = rowsMax > 0 && !move ? Math.min(rowsMax, count - fetched) : count - fetched;
        long read = wanted <= 0 ? 0 : reader.read(wanted, move ? _ -> {} : sink);
        fetched += read;
        return read == wanted && fetched < count
                ? new Outcome.Suspended()
                : new Outcome.Complete((move ? "MOVE " : "FETCH ") + fetched);
    }

    @Override
    public void close() {
        // The rows belong to the named portal.
    }
}
