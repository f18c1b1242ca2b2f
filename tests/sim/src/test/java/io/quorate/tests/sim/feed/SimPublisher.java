package io.quorate.tests.sim.feed;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.PiecedBytes;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.CopyOutSource;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.ResultColumn;
import io.quorate.sql.internal.replication.ChangeStream;
import io.quorate.sql.internal.replication.Publisher;
import io.quorate.sql.internal.replication.ReplicationSession;
import io.quorate.sql.type.numeric.UnsignedText;
import io.quorate.tests.sim.schema.Gateways;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// A publisher that is another database of the simulated cluster.
final class SimPublisher implements Publisher {
    private final Env env;
    private final ReplicationSession session;
    private final BooleanSupplier breaks;
    private final Consumer<String> beforeQuery;
    private ChangeStream stream;
    private boolean isClosed;

    /// @param breaks whether the connection fails at this call
    static void serve(Gateways gateways, BooleanSupplier breaks) {
        serve(gateways, breaks, _ -> {});
    }

    /// @param beforeQuery gets the text of each query
    static void serve(Gateways gateways, BooleanSupplier breaks, Consumer<String> beforeQuery) {
        gateways.onEachStart((node, engine) ->
                engine.startSubscriptions((_, _, _) ->
                        new SimPublisher(
                                node.env(), gateways.replicate(node), breaks, beforeQuery)));
    }

    private SimPublisher(
            Env env,
            ReplicationSession session,
            BooleanSupplier breaks,
            Consumer<String> beforeQuery) {
        this.beforeQuery = beforeQuery;
        this.env = env;
        this.session = session;
        this.breaks = breaks;
    }

    @Override
    public List<List<String>> query(String sql) {
        beforeQuery.accept(sql);
        return call(() -> {
            List<List<String>> rows = new ArrayList<>();
            ReplicationSession.Reply reply = session.runCommand(sql);
            if (reply != null) {
                rows.add(texts(reply.columns(), reply.row().toArray()));
            } else {
                try (Portal portal = bind(sql)) {
                    portal.execute(0, row -> rows.add(texts(portal.columns(), row)));
                }
            }
            session.sync();
            return rows;
        });
    }

    private Portal bind(String sql) {
        return session.bind(session.prepare(sql, new int[0]), List.of(), new boolean[0]);
    }

    private static List<String> texts(List<ResultColumn> columns, Object[] row) {
        String[] texts = new String[row.length];
        for (int i = 0; i < row.length; i++) {
            if (row[i] != null) {
                ByteWriter out = new ByteWriter();
                columns.get(i).writeText(row[i], out);
                texts[i] = out.toSlice().toUtf8();
            }
        }
        return Arrays.asList(texts);
    }

    @Override
    public Supplier<ByteSlice> copy(String sql) {
        CopyOutSource rows =
                call(() -> ((Portal.Outcome.CopyOut) bind(sql).execute(0, _ -> {})).source());
        return () -> {
            env.tasks().sleepNanos(5_000_000);
            List<ByteSlice> taken = new ArrayList<>();
            call(() ->
                    rows.nextWhile(piece -> {
                        taken.add(piece.toSlice());
                        return false;
                    }));
            return taken.isEmpty() ? null : taken.getFirst();
        };
    }

    @Override
    public Changes stream(String slot, long from, String publications) {
        String command =
                "START_REPLICATION SLOT %s LOGICAL %s (proto_version '1', publication_names '%s')"
                        .formatted(slot, UnsignedText.formatLsn(from), publications);
        stream = call(() -> session.runCommand(command).stream());
        return new Changes() {
            private final Queue<ByteSlice> pieces = new ArrayDeque<>();
            private long position = from;
            private long heardNanos = env.clock().nanos();

            @Override
            public ByteSlice poll() {
                while (pieces.isEmpty()) {
                    ByteSlice data = call(() -> nextOf(stream));
                    if (data == null) {
                        return null;
                    }
                    heardNanos = env.clock().nanos();
                    position = data.getLong(1);
                    if (data.get(0) == 'w') {
                        cut(data.slice(1 + 3 * Long.BYTES), pieces);
                    }
                }
                return pieces.remove();
            }

            @Override
            public long position() {
                return position;
            }

            @Override
            public long silenceNanos() {
                return env.clock().nanos() - heardNanos;
            }

            @Override
            public void confirm(long stored) {
                stream.receive(
                        ByteSlice.wrap(
                                ByteBuffer.allocate(34)
                                        .put((byte) 'r')
                                        .putLong(position)
                                        .putLong(stored)
                                        .putLong(stored)
                                        .putLong(0)
                                        .put((byte) 1)
                                        .array()));
            }
        };
    }

    /// Returns the whole next message of a stream; null if there is none at the moment.
    static ByteSlice nextOf(ChangeStream stream) {
        PiecedBytes next = stream.next();
        return next == null ? null : next.toSlice();
    }

    /// Passes some messages on in pieces of any size, as a connection does with the large ones.
    private void cut(ByteSlice message, Queue<ByteSlice> pieces) {
        if (env.random().nextInt(8) > 0) {
            pieces.add(message);
            return;
        }
        for (int from = 0, to; from < message.length(); from = to) {
            to = from + 1 + env.random().nextInt(message.length() - from);
            pieces.add(
                    ByteSlice.of(to < message.length() ? PIECE : LAST_PIECE)
                            .concat(message.slice(from, to)));
        }
    }

    private <T> T call(Supplier<T> request) {
        Cancellation.check();
        if (breaks.getAsBoolean()) {
            throw new QuorateException(ErrorCode.CONNECTION_FAILURE, "the connection broke");
        }
        try {
            return session.attend(request);
        } catch (QuorateException error) {
            throw new QuorateException(ErrorCode.CONNECTION_FAILURE, error.message(), error)
                    .withSqlState(error.sqlState());
        }
    }

    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        try (session) {
            if (stream != null) {
                stream.close();
            }
        }
    }
}
