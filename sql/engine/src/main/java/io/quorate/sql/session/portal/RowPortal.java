package io.quorate.sql.session.portal;

import io.quorate.common.check.Check;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.sql.api.ResultColumn;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.runner.ForwardedResult;
import io.quorate.sql.session.runner.Forwarding;
import io.quorate.sql.session.runner.Route;
import io.quorate.sql.session.runner.RowStatement;
import io.quorate.sql.session.runner.StatementResult;
import io.quorate.sql.session.runner.StatementRunner;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The portal of a statement that reads or changes rows. It runs at its first execution.
public final class RowPortal implements QueryPortal {
    private final StatementRunner runner;

    /// Is given the text at each execution.
    private final Consumer<String> onRun;

    private final StatementHandle handle;
    private final RowStatement statement;

    /// By the most rows that the client fetches at first.
    private final IntFunction<Forwarding> forwarding;

    /// Null before it runs and after it is closed.
    private @Nullable StatementResult result;

    private boolean isBegun;
    private boolean isDone;
    private long affectedRows;
    private long returnedRows;

    public RowPortal(
            StatementRunner runner,
            Consumer<String> onRun,
            StatementHandle handle,
            RowStatement statement,
            IntFunction<Forwarding> forwarding) {
        this.forwarding = forwarding;
        this.runner = runner;
        this.onRun = onRun;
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
    public Outcome execute(int rowsMax, RowSink sink) {
        onRun.accept(handle.text());
        boolean succeeded = false;
        try {
            if (isBegun) {
                fetch(rowsMax, sink, Forwarding.NONE);
            } else {
                beginAndFetch(rowsMax, sink);
            }
            succeeded = true;
            return isDone ? new Outcome.Complete(tag()) : new Outcome.Suspended();
        } catch (QuorateException error) {
            throw runner.errors().visible(error);
        } finally {
            if (!succeeded) {
                close();
            }
        }
    }

    /// A query calls its functions as it is fetched, so it may move to another node until it has returned a row.
    private void beginAndFetch(int rowsMax, RowSink sink) {
        Forwarding elsewhere = forwarding.apply(Math.max(0, rowsMax));
        try {
            Supplier<StatementResult> run = () -> runner.run(statement, rowsMax > 0, elsewhere);
            while (true) {
                try {
                    begin(run.get());
                    fetch(rowsMax, sink, elsewhere);
                    return;
                } catch (QuorateException error) {
                    close();
                    if (Restart.of(error) != Restart.NEEDS_LEADER || elsewhere == Forwarding.NONE) {
                        throw error;
                    }
                    runner.noteRestart(error);
                    run = () -> runner.forwardOrRun(statement, elsewhere);
                }
            }
        } finally {
            elsewhere.end();
        }
    }

    private void fetch(int rowsMax, RowSink sink, Forwarding elsewhere) {
        isDone =
                isDone
                        || result == null
                        || !result.fetch(
                                rowsMax,
                                row -> {
                                    elsewhere.keepHere();
                                    sink.row(row);
                                    returnedRows++;
                                });
    }

    @Override
    public void declare() {
        onRun.accept(handle.text());
        begin(runner.run(statement, true, Forwarding.NONE));
    }

    @Override
    public boolean isStable() {
        return result == null || result.isStable();
    }

    @Override
    public void close() {
        StatementResult open = result;
        result = null;
        if (open != null) {
            open.close();
        }
    }

    public RowStatement statement() {
        return statement;
    }

    /// The route that it took, or before it has run the one that it would try first.
    public Route route() {
        return isBegun ? statement.lastRoute() : runner.predict(statement, forwarding.apply(0));
    }

    /// The plan that it ran by.
    public CompiledPlan plan() {
        return Check.present(statement.lastPlan(), "it has been planned");
    }

    /// Null if it ran on this node, or is closed.
    public @Nullable ForwardedResult forwarded() {
        return result instanceof ForwardedResult forwarded ? forwarded : null;
    }

    private void begin(StatementResult begun) {
        result = begun;
        affectedRows = begun.affectedRows();
        runner.noteResult(begun);
        isBegun = true;
    }

    private String tag() {
        return switch (plan().physical().kind()) {
            case SELECT -> returnedRows == 1 ? "SELECT 1" : "SELECT " + returnedRows;
            case INSERT -> "INSERT 0 " + affectedRows;
            case UPDATE -> affectedRows == 1 ? "UPDATE 1" : "UPDATE " + affectedRows;
            case DELETE -> "DELETE " + affectedRows;
            case MERGE -> "MERGE " + affectedRows;
        };
    }
}
