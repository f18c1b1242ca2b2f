package io.quorate.server.subscription;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Clock;
import io.quorate.common.env.Promise;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.internal.replication.Publisher;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;
import org.postgresql.copy.CopyOut;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.PGStream;
import org.postgresql.core.QueryExecutorBase;
import org.postgresql.core.VisibleBufferedInputStream;
import org.postgresql.replication.LogSequenceNumber;
import org.postgresql.replication.PGReplicationStream;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A connection to a publisher, with the driver's APIs for replication and COPY.
final class JdbcPublisher implements Publisher {
    private static final Logger log = LoggerFactory.getLogger(JdbcPublisher.class);
    private static final int BATCH_BYTES = 64 << 10;

    /// A longer row or change is passed on in pieces of this size.
    private static final int PIECE_BYTES = 256 << 10;

    private static final int KEEPALIVE_SECONDS = 6;
    private static final int KEEPALIVE_PROBES = 9;
    private static final int KEEPALIVE_PROBES_MAX = 127;

    /// The longest wait in the middle of a streamed message.
    private static final int STREAM_TIMEOUT_MILLIS = 60_000;

    private final BaseConnection connection;
    private final Clock clock;
    private final BoundedMessages input;
    private final Promise<Boolean> closed = new Promise<>();

    private interface Call<T extends @Nullable Object> {
        T run() throws SQLException;
    }

    /// Inserts [BoundedMessages] between the socket and the driver, which has no public way to do so above TLS.
    JdbcPublisher(Connection opened, Clock clock, Map<String, String> options)
            throws SQLException, IOException, ReflectiveOperationException {
        this.clock = clock;
        connection = opened.unwrap(BaseConnection.class);
        PGStream stream =
                (PGStream)
                        field(QueryExecutorBase.class, "pgStream")
                                .get(connection.getQueryExecutor());
        Socket socket = stream.getSocket();
        input =
                new BoundedMessages(
                        socket.getInputStream(),
                        PIECE_BYTES,
                        Runtime.getRuntime().maxMemory() / 16);
        field(PGStream.class, "pgInput").set(stream, new VisibleBufferedInputStream(input, 8_192));
        // A copy or a new slot may be silent for long, so TCP has to detect a lost server.
        connection.setNetworkTimeout(Runnable::run, 0);
        if (socket.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
            setKeepalives(socket, options);
        }
    }

    /// Java cannot set `tcp_user_timeout`, so that decides the number of probes, as it does in Linux.
    private static void setKeepalives(Socket socket, Map<String, String> options)
            throws IOException {
        int idle = number(options, "keepalives_idle", KEEPALIVE_SECONDS);
        int interval = number(options, "keepalives_interval", KEEPALIVE_SECONDS);
        int timeoutMillis = number(options, "tcp_user_timeout", 0);
        int probes =
                timeoutMillis == 0
                        ? number(options, "keepalives_count", KEEPALIVE_PROBES)
                        : Math.ceilDiv(timeoutMillis / 1_000 - idle, interval);
        socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, idle);
        socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, interval);
        socket.setOption(
                ExtendedSocketOptions.TCP_KEEPCOUNT, Math.clamp(probes, 1, KEEPALIVE_PROBES_MAX));
    }

    /// As in libpq, 0 selects the default.
    private static int number(Map<String, String> options, String name, int byDefault) {
        int given = Integer.parseInt(options.getOrDefault(name, "0"));
        return given == 0 ? byDefault : given;
    }

    private static Field field(Class<?> type, String name) throws NoSuchFieldException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    @Override
    public List<List<@Nullable String>> query(String sql) {
        return call(() -> {
            List<List<@Nullable String>> rows = new ArrayList<>();
            try (Statement statement = connection.createStatement()) {
                statement.setEscapeProcessing(false);
                ResultSet result = statement.execute(sql) ? statement.getResultSet() : null;
                while (result != null && result.next()) {
                    List<@Nullable String> row = new ArrayList<>();
                    for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                        row.add(result.getString(i));
                    }
                    rows.add(row);
                }
            }
            return rows;
        });
    }

    @Override
    public Supplier<@Nullable ByteSlice> copy(String sql) {
        CopyOut rows = call(() -> connection.getCopyAPI().copyOut(sql));
        return () -> {
            ByteSlice batch = rows.isActive() ? call(() -> nextBatch(rows)) : ByteSlice.EMPTY;
            return batch.isEmpty() ? null : batch;
        };
    }

    private static ByteSlice nextBatch(CopyOut rows) throws SQLException {
        ByteWriter batch = new ByteWriter(BATCH_BYTES + BATCH_BYTES / 8);
        while (batch.length() < BATCH_BYTES) {
            byte[] row = rows.readFromCopy();
            if (row == null) {
                break;
            }
            ByteSlice data = ByteSlice.wrap(row);
            boolean isPiece = data.startsWith(BoundedMessages.MARKER);
            batch.putRaw(data.slice(isPiece ? BoundedMessages.MARKER.length() + 1 : 0));
        }
        return batch.intoSlice();
    }

    /// The driver quotes neither the slot nor the options. With an automatic flush it would confirm positions that are not stored.
    @Override
    public Changes stream(String slot, long position, String publications) {
        return call(() -> {
            connection.setNetworkTimeout(Runnable::run, STREAM_TIMEOUT_MILLIS);
            return new SlotChanges(
                    connection
                            .getReplicationAPI()
                            .replicationStream()
                            .logical()
                            .withSlotName("\"" + slot + "\"")
                            .withStartPosition(LogSequenceNumber.valueOf(position))
                            .withSlotOption("proto_version", 1)
                            .withSlotOption("publication_names", publications.replace("'", "''"))
                            .withStatusInterval(0, TimeUnit.SECONDS)
                            .withAutomaticFlush(false)
                            .start());
        });
    }

    private final class SlotChanges implements Changes {
        private final PGReplicationStream stream;
        private long reads;
        private long heardNanos = clock.nanos();

        /// Whether further pieces of a large message are due.
        private boolean isInMessage;

        SlotChanges(PGReplicationStream stream) {
            this.stream = stream;
        }

        @Override
        public @Nullable ByteSlice poll() {
            ByteBuffer message = JdbcPublisher.<@Nullable ByteBuffer>call(stream::readPending);
            if (message == null) {
                return null;
            }
            ByteSlice data =
                    ByteSlice.wrap(
                            message.array(),
                            message.arrayOffset() + message.position(),
                            message.remaining());
            boolean wasInMessage = isInMessage;
            isInMessage = !data.isEmpty() && data.get(0) == PIECE;
            // The driver has not seen the header of XLogData that begins the first piece.
            return isInMessage && !wasInMessage
                    ? ByteSlice.of(PIECE).concat(data.slice(1 + BoundedMessages.MARKER.length()))
                    : data;
        }

        @Override
        public long position() {
            return stream.getLastReceiveLSN().asLong();
        }

        @Override
        public long silenceNanos() {
            if (reads != input.reads()) {
                reads = input.reads();
                heardNanos = clock.nanos();
            }
            return clock.nanos() - heardNanos;
        }

        @Override
        public void confirm(long position) {
            stream.setFlushedLSN(LogSequenceNumber.valueOf(position));
            stream.setAppliedLSN(LogSequenceNumber.valueOf(position));
            call(() -> {
                stream.forceUpdateStatus();
                return position;
            });
        }
    }

    /// Waits until the connection is closed. After a cancel it closes the socket, which ends a blocked read, and cancels the
    /// server's command, which could otherwise still create a slot.
    void abortOnCancel() {
        if (closed.awaitUnlessCancelled() == null) {
            try {
                connection.getQueryExecutor().abort();
                connection.getQueryExecutor().sendQueryCancel();
            } catch (SQLException unreachable) {
                log.debug("a publisher's command was not cancelled", unreachable);
            }
        }
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (SQLException broken) {
            log.debug("a connection to a publisher was already broken", broken);
        } finally {
            closed.complete(true);
        }
    }

    private static <T extends @Nullable Object> T call(Call<T> call) {
        try {
            return call.run();
        } catch (SQLException failure) {
            Cancellation.check();
            throw translated("could not receive data from the publisher", failure);
        }
    }

    static QuorateException translated(String action, SQLException failure) {
        ServerErrorMessage server =
                failure instanceof PSQLException driver ? driver.getServerErrorMessage() : null;
        QuorateException error =
                new QuorateException(
                        ErrorCode.CONNECTION_FAILURE,
                        action
                                + ": "
                                + (server == null ? failure.getMessage() : server.getMessage()));
        if (server == null) {
            return error;
        }
        String detail = server.getDetail();
        return (detail == null ? error : error.withDetail(detail))
                .withSqlState(Objects.requireNonNullElse(server.getSQLState(), error.sqlState()));
    }
}
