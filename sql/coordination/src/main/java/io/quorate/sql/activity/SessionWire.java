package io.quorate.sql.activity;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Network.Service;
import io.quorate.sql.activity.SessionActivity.State;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What nodes ask each other about sessions, as bytes (docs/internals/rpc.md).
final class SessionWire {
    static final Service<Request, Reply> SERVICE =
            new Service<>("sessions", new Requests(), new Replies());

    private static final int VERSION = 1;
    private static final int LIST_ALL = 1;
    private static final int CANCEL = 2;
    private static final int END = 3;
    private static final int CANCEL_WITH_KEY = 4;

    private SessionWire() {}

    sealed interface Request {
        record ListAll() implements Request {}

        record Cancel(int processId) implements Request {}

        record CancelWithKey(int processId, int key) implements Request {}

        record End(int processId) implements Request {}
    }

    /// @param isFound whether there is the session that was meant
    /// @param sessions those of the node, where they were asked for
    record Reply(boolean isFound, List<SessionActivity> sessions) {
        Reply {
            sessions = List.copyOf(sessions);
        }
    }

    private static final class Requests implements Codec<Request> {
        @Override
        public void write(Request request, ByteWriter out) {
            out.putByte(VERSION);
            switch (request) {
                case Request.ListAll() -> out.putByte(LIST_ALL);
                case Request.Cancel(int processId) -> {
                    out.putByte(CANCEL);
                    out.putInt(processId);
                }
                case Request.CancelWithKey(int processId, int key) -> {
                    out.putByte(CANCEL_WITH_KEY);
                    out.putInt(processId);
                    out.putInt(key);
                }
                case Request.End(int processId) -> {
                    out.putByte(END);
                    out.putInt(processId);
                }
            }
        }

        @Override
        public Request read(ByteReader in) {
            expectVersion(in);
            int kind = in.getByte();
            return switch (kind) {
                case LIST_ALL -> new Request.ListAll();
                case CANCEL -> new Request.Cancel(in.getInt());
                case CANCEL_WITH_KEY -> new Request.CancelWithKey(in.getInt(), in.getInt());
                case END -> new Request.End(in.getInt());
                default -> throw new CorruptBytes("a question about sessions of kind " + kind);
            };
        }
    }

    private static final class Replies implements Codec<Reply> {
        @Override
        public void write(Reply reply, ByteWriter out) {
            out.putByte(VERSION);
            out.putBoolean(reply.isFound());
            out.putVarInt(reply.sessions().size());
            for (SessionActivity session : reply.sessions()) {
                out.putInt(session.processId());
                out.putVarLong(session.database());
                out.putString(session.user());
                out.putString(session.application());
                out.putString(session.address() == null ? "" : session.address());
                out.putVarInt(session.port());
                out.putLong(session.startMicros());
                out.putLong(session.transactionMicros());
                out.putLong(session.queryMicros());
                out.putLong(session.changeMicros());
                out.putByte(
                        switch (session.state()) {
                            case ACTIVE -> 1;
                            case IDLE -> 2;
                            case IN_TRANSACTION -> 3;
                            case FAILED -> 4;
                        });
                out.putString(session.query());
                write(session.progress(), out);
            }
        }

        private static void write(@Nullable IndexProgress progress, ByteWriter out) {
            out.putBoolean(progress != null);
            if (progress != null) {
                out.putString(progress.command());
                out.putVarLong(progress.table());
                out.putVarLong(progress.index());
                out.putString(progress.phase());
                out.putVarLong(progress.rowsTotal());
                out.putVarLong(progress.rowsDone());
            }
        }

        private static @Nullable IndexProgress readProgress(ByteReader in) {
            return in.getBoolean()
                    ? new IndexProgress(
                            in.getString(),
                            in.getVarLong(),
                            in.getVarLong(),
                            in.getString(),
                            in.getVarLong(),
                            in.getVarLong())
                    : null;
        }

        @Override
        public Reply read(ByteReader in) {
            expectVersion(in);
            boolean isFound = in.getBoolean();
            int count = in.getCount();
            List<SessionActivity> sessions = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                int processId = in.getInt();
                long database = in.getVarLong();
                String user = in.getString();
                String application = in.getString();
                String address = in.getString();
                sessions.add(
                        new SessionActivity(
                                processId,
                                database,
                                user,
                                application,
                                address.isEmpty() ? null : address,
                                in.getVarInt(),
                                in.getLong(),
                                in.getLong(),
                                in.getLong(),
                                in.getLong(),
                                state(in.getByte()),
                                in.getString(),
                                readProgress(in)));
            }
            return new Reply(isFound, sessions);
        }

        private static State state(int number) {
            return switch (number) {
                case 1 -> State.ACTIVE;
                case 2 -> State.IDLE;
                case 3 -> State.IN_TRANSACTION;
                case 4 -> State.FAILED;
                default -> throw new CorruptBytes("a session in the state " + number);
            };
        }
    }

    private static void expectVersion(ByteReader in) {
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptBytes("a message about sessions of version " + version);
        }
    }
}
