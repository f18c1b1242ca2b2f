package io.quorate.server.net;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Priority;
import io.quorate.common.trace.TraceLevel;

/// One message between processes: four bytes of length, one of kind, then the fields.
sealed interface Frame {

    int MAGIC = 0x51524e31;
    int BYTES_MAX = 64 << 20;

    /// A call id that no call has. Heartbeats use it.
    long NO_CALL = 0;

    /// In a hello, the node of a [GuestCall].
    int GUEST = 0;

    /// In a hello, the process of a sender that does not offer to share the connection.
    long NO_PROCESS = 0;

    /// The first frame of a connection, and a lower node's answer to one that names its process. Later releases may append
    /// fields, which are ignored.
    ///
    /// @param target the node that the sender means to reach; 0 if it does not say
    /// @param priority of the connection's traffic. Releases up to 0.3.0 neither send nor read it
    /// @param process a random number for this run of the sender, which then also takes calls and messages on the connection.
    ///     Releases up to 0.4.0 neither send nor read it
    /// @param credentials for the receiver's guard; empty if the sender has none. Releases up to
    ///     0.5.0 neither send nor read them
    record Hello(
            long clusterId,
            int node,
            int target,
            VersionRange versions,
            Priority priority,
            long process,
            ByteSlice credentials)
            implements Frame {}

    /// The answer to an unacceptable hello, and the last frame of its connection.
    record Refused(String reason) implements Frame {}

    /// @param level what the handler is to collect
    record Call(long id, String service, TraceLevel level, ByteSlice request) implements Frame {
        Call(long id, String service, ByteSlice request) {
            this(id, service, TraceLevel.ROUND_TRIPS, request);
        }

        @Override
        public ByteSlice body() {
            return request;
        }
    }

    /// @param roundTrips that the handler waited for
    /// @param trace the handler's encoded report; empty if it has none
    record Reply(long id, long roundTrips, ByteSlice trace, ByteSlice reply) implements Frame {
        Reply(long id, long roundTrips, ByteSlice reply) {
            this(id, roundTrips, ByteSlice.EMPTY, reply);
        }

        @Override
        public ByteSlice body() {
            return reply;
        }
    }

    /// The call got no answer, and will not.
    record Failed(long id, String why, boolean ran) implements Frame {}

    record Message(String topic, ByteSlice message) implements Frame {
        /// The topic of the word that nobody waits for a call any more. Nodes pass over topics that they do not know,
        /// as they do not over kinds of frames.
        static final String GIVEN_UP = "call-given-up";

        static Message givenUp(long callId) {
            ByteWriter out = new ByteWriter();
            out.putVarLong(callId);
            return new Message(GIVEN_UP, out.intoSlice());
        }

        @Override
        public ByteSlice body() {
            return message;
        }
    }

    /// The heartbeat of the side that opened a connection.
    static Frame ping() {
        return new Call(NO_CALL, "ping", ByteSlice.EMPTY);
    }

    /// The bytes that follow those of [#head].
    default ByteSlice body() {
        return ByteSlice.EMPTY;
    }

    /// The frame's beginning, with the length of all of it.
    default ByteSlice head() {
        ByteWriter out = new ByteWriter();
        out.putInt(0);
        switch (this) {
            case Hello hello -> {
                out.putByte(0);
                out.putInt(MAGIC);
                out.putByte(hello.versions().newest());
                out.putLong(hello.clusterId());
                out.putInt(hello.node());
                out.putInt(hello.target());
                out.putByte(hello.versions().oldest());
                out.putByte(
                        switch (hello.priority()) {
                            case FOREGROUND -> 0;
                            case SYSTEM -> 1;
                            case BULK -> 2;
                        });
                out.putLong(hello.process());
                if (!hello.credentials().isEmpty()) {
                    out.putBytes(hello.credentials());
                }
            }
            case Refused refused -> {
                out.putByte(5);
                out.putString(refused.reason());
            }
            case Call call -> {
                out.putByte(
                        switch (call.level()) {
                            case ROUND_TRIPS -> 1;
                            case BREAKDOWN -> 7;
                            case SPANS -> 8;
                            case BLOCKS -> 10;
                        });
                out.putVarLong(call.id());
                out.putString(call.service());
            }
            case Reply reply when !reply.trace().isEmpty() -> {
                out.putByte(9);
                out.putVarLong(reply.id());
                out.putVarLong(reply.roundTrips());
                out.putBytes(reply.trace());
            }
            case Reply reply -> {
                out.putByte(reply.roundTrips() == 0 ? 2 : 6);
                out.putVarLong(reply.id());
                if (reply.roundTrips() != 0) {
                    out.putVarLong(reply.roundTrips());
                }
            }
            case Failed failed -> {
                out.putByte(3);
                out.putVarLong(failed.id());
                out.putString(failed.why());
                out.putBoolean(failed.ran());
            }
            case Message message -> {
                out.putByte(4);
                out.putString(message.topic());
            }
        }
        out.setInt(0, Math.addExact(out.length() - 4, body().length()));
        return out.intoSlice();
    }

    /// Reads a frame without its length.
    static Frame read(ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        int kind = in.getByte();
        return switch (kind) {
            case 0 -> {
                if (in.getInt() != MAGIC) {
                    throw new CorruptBytes("the other end is not a Quorate node");
                }
                int newest = in.getByte();
                long clusterId = in.getLong();
                int node = in.getInt();
                yield newest == 1
                        ? new Hello(
                                clusterId,
                                node,
                                0,
                                new VersionRange(1, 1),
                                Priority.FOREGROUND,
                                NO_PROCESS,
                                ByteSlice.EMPTY)
                        : new Hello(
                                clusterId,
                                node,
                                in.getInt(),
                                new VersionRange(in.getByte(), newest),
                                readPriority(in),
                                in.remaining() == 0 ? NO_PROCESS : in.getLong(),
                                in.remaining() == 0 ? ByteSlice.EMPTY : in.getBytes());
            }
            case 1 -> new Call(in.getVarLong(), in.getString(), in.getRaw(in.remaining()));
            case 2 -> new Reply(in.getVarLong(), 0, in.getRaw(in.remaining()));
            case 3 -> new Failed(in.getVarLong(), in.getString(), in.getBoolean());
            case 4 -> new Message(in.getString(), in.getRaw(in.remaining()));
            case 5 -> new Refused(in.getString());
            case 6 -> new Reply(in.getVarLong(), in.getVarLong(), in.getRaw(in.remaining()));
            case 7, 8, 10 ->
                    new Call(
                            in.getVarLong(),
                            in.getString(),
                            switch (kind) {
                                case 7 -> TraceLevel.BREAKDOWN;
                                case 8 -> TraceLevel.SPANS;
                                default -> TraceLevel.BLOCKS;
                            },
                            in.getRaw(in.remaining()));
            case 9 ->
                    new Reply(
                            in.getVarLong(),
                            in.getVarLong(),
                            in.getBytes(),
                            in.getRaw(in.remaining()));
            default -> throw new CorruptBytes("frame kind " + kind);
        };
    }

    private static Priority readPriority(ByteReader in) {
        return switch (in.remaining() == 0 ? 0 : in.getByte()) {
            case 1 -> Priority.SYSTEM;
            case 2 -> Priority.BULK;
            default -> Priority.FOREGROUND;
        };
    }
}
