package io.quorate.sql.session.portal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Clock;
import io.quorate.common.env.RoundTrips;
import io.quorate.sql.api.CopyInSink;
import io.quorate.sql.api.CopyOutSource;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.ResultColumn;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Measures a client's statement and reports it once, when it completes, fails or is closed half read. The time in
/// which the client neither fetches rows nor sends COPY data does not count.
public final class TimedPortal implements QueryPortal {
    public interface Listener {
        /// @param rows returned or changed; -1 if the statement failed
        void finished(long nanos, long rows, long roundTrips);
    }

    private static final long FAILED = -1;

    private final Portal source;
    private final Clock clock;
    private final Listener listener;
    private long nanos;
    private long roundTrips;
    private long rowsFetched;
    private boolean isSuspended;
    private boolean isReported;

    public TimedPortal(Portal source, Clock clock, Listener listener) {
        this.source = source;
        this.clock = clock;
        this.listener = listener;
    }

    @Override
    public Outcome execute(int rowsMax, RowSink sink) {
        Outcome outcome = timed(() -> source.execute(rowsMax, sink));
        switch (outcome) {
            case Outcome.Complete(String tag) -> report(rowsOf(tag));
            case Outcome.Suspended _ -> {
                isSuspended = true;
                rowsFetched += rowsMax;
            }
            case Outcome.Empty _ -> {}
            case Outcome.CopyIn(CopyInSink in) -> {
                return new Outcome.CopyIn(new TimedSink(in));
            }
            case Outcome.CopyOut(CopyOutSource out) -> {
                return new Outcome.CopyOut(new TimedSource(out));
            }
        }
        return outcome;
    }

    @Override
    public void declare() {
        ((QueryPortal) source).declare();
    }

    @Override
    public boolean isStable() {
        return source instanceof QueryPortal query && query.isStable();
    }

    @Override
    public List<ResultColumn> columns() {
        return source.columns();
    }

    @Override
    public boolean returnsRows() {
        return source.returnsRows();
    }

    @Override
    public boolean readsFromClient() {
        return source.readsFromClient();
    }

    @Override
    public void close() {
        source.close();
        if (isSuspended) {
            report(rowsFetched);
        }
    }

    private <T extends @Nullable Object> T timed(Supplier<T> step) {
        long beganNanos = clock.nanos();
        long roundTripsBefore = RoundTrips.soFar();
        boolean hasFailed = true;
        try {
            T result = step.get();
            hasFailed = false;
            return result;
        } finally {
            nanos += clock.nanos() - beganNanos;
            roundTrips += RoundTrips.soFar() - roundTripsBefore;
            if (hasFailed) {
                report(FAILED);
            }
        }
    }

    private void report(long rows) {
        if (!isReported) {
            isReported = true;
            listener.finished(nanos, rows, roundTrips);
        }
    }

    /// The number that ends a command tag, or 0.
    private static long rowsOf(String tag) {
        long rows = 0;
        long unit = 1;
        for (int at = tag.length() - 1; at >= 0 && Character.isDigit(tag.charAt(at)); at--) {
            rows += unit * (tag.charAt(at) - '0');
            unit *= 10;
        }
        return rows;
    }

    private final class TimedSink implements CopyInSink {
        private final CopyInSink sink;

        TimedSink(CopyInSink sink) {
            this.sink = sink;
        }

        @Override
        public int columnCount() {
            return sink.columnCount();
        }

        @Override
        public boolean binary() {
            return sink.binary();
        }

        @Override
        public void data(ByteSlice piece) {
            timed(() -> {
                sink.data(piece);
                return piece;
            });
        }

        @Override
        public String finish() {
            String tag = timed(sink::finish);
            report(rowsOf(tag));
            return tag;
        }

        @Override
        public void abort(String reason) {
            report(FAILED);
            sink.abort(reason);
        }
    }

    private final class TimedSource implements CopyOutSource {
        private final CopyOutSource rows;

        TimedSource(CopyOutSource rows) {
            this.rows = rows;
        }

        @Override
        public int columnCount() {
            return rows.columnCount();
        }

        @Override
        public boolean binary() {
            return rows.binary();
        }

        @Override
        public @Nullable ByteSlice next() {
            return TimedPortal.this.<@Nullable ByteSlice>timed(rows::next);
        }

        @Override
        public boolean nextWhile(Predicate<ByteWriter> sink) {
            return timed(() -> rows.nextWhile(sink));
        }

        @Override
        public String tag() {
            String tag = rows.tag();
            report(rowsOf(tag));
            return tag;
        }
    }
}
