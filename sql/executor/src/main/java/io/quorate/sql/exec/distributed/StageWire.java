package io.quorate.sql.exec.distributed;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.exec.distributed.StageRequest.Assignment;
import io.quorate.sql.exec.spill.FileQuota;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// The service `stages` and its bytes (docs/internals/rpc.md).
final class StageWire {
    static final Service<StageRequest, StageReply> SERVICE =
            new Service<>("stages", new Requests(), new Replies());

    private static final int VERSION = 1;

    private StageWire() {}

    private static final class Requests implements Codec<StageRequest> {
        @Override
        public void write(StageRequest request, ByteWriter out) {
            out.putByte(VERSION);
            switch (request) {
                case StageRequest.Run(TaskId task, Assignment assignment) -> {
                    boolean isLimited = assignment.fileBytesMax() != FileQuota.UNLIMITED;
                    out.putByte(isLimited ? 5 : 1);
                    writeTask(task, out);
                    writeAssignment(assignment, out);
                    if (isLimited) {
                        out.putVarLong(assignment.fileBytesMax());
                    }
                }
                case StageRequest.Fetch(TaskId task, int part, int block) -> {
                    out.putByte(2);
                    writeTask(task, out);
                    out.putVarInt(part);
                    out.putVarInt(block);
                }
                case StageRequest.Keep(long query) -> {
                    out.putByte(3);
                    out.putLong(query);
                }
                case StageRequest.Forget(long query) -> {
                    out.putByte(4);
                    out.putLong(query);
                }
            }
        }

        @Override
        public StageRequest read(ByteReader in) {
            expectVersion(in);
            int type = in.getByte();
            return switch (type) {
                case 1, 5 -> new StageRequest.Run(readTask(in), readAssignment(in, type == 5));
                case 2 -> new StageRequest.Fetch(readTask(in), in.getVarInt(), in.getVarInt());
                case 3 -> new StageRequest.Keep(in.getLong());
                case 4 -> new StageRequest.Forget(in.getLong());
                default -> throw new CorruptBytes("no request for stages has type " + type);
            };
        }
    }

    private static final class Replies implements Codec<StageReply> {
        @Override
        public void write(StageReply reply, ByteWriter out) {
            out.putByte(VERSION);
            switch (reply) {
                case StageReply.Running() -> out.putByte(1);
                case StageReply.Done(long rows, long bytes) -> {
                    out.putByte(2);
                    out.putVarLong(rows);
                    out.putVarLong(bytes);
                }
                case StageReply.Missing(TaskId input) -> {
                    out.putByte(3);
                    writeTask(input, out);
                }
                case StageReply.Failed(String why) -> {
                    out.putByte(4);
                    out.putString(why);
                }
                case StageReply.Rows(List<ByteSlice> blocks, boolean isLast) -> {
                    out.putByte(5);
                    writeAll(blocks, (block, to) -> to.putBytes(block), out);
                    out.putBoolean(isLast);
                }
                case StageReply.Unknown() -> out.putByte(6);
                case StageReply.Noted() -> out.putByte(7);
                case StageReply.Crashed(String trace) -> {
                    out.putByte(8);
                    out.putString(trace);
                }
            }
        }

        @Override
        public StageReply read(ByteReader in) {
            expectVersion(in);
            int type = in.getByte();
            return switch (type) {
                case 1 -> new StageReply.Running();
                case 2 -> new StageReply.Done(in.getVarLong(), in.getVarLong());
                case 3 -> new StageReply.Missing(readTask(in));
                case 4 -> new StageReply.Failed(in.getString());
                case 5 -> new StageReply.Rows(readAll(in, ByteReader::getBytes), in.getBoolean());
                case 6 -> new StageReply.Unknown();
                case 7 -> new StageReply.Noted();
                case 8 -> new StageReply.Crashed(in.getString());
                default -> throw new CorruptBytes("no answer about stages has type " + type);
            };
        }
    }

    private static void writeAssignment(Assignment assignment, ByteWriter out) {
        out.putBytes(assignment.stage());
        out.putLong(assignment.snapshot().value());
        writeAll(assignment.ranges(), StageWire::writeRange, out);
        writeAll(
                assignment.inputs(),
                (outputs, to) -> writeAll(outputs, StageWire::writeOutput, to),
                out);
        out.putVarInt(assignment.part());
        out.putVarInt(assignment.parts());
        out.putVarLong(assignment.memoryBytes());
    }

    private static Assignment readAssignment(ByteReader in, boolean isLimited) {
        return new Assignment(
                in.getBytes(),
                new Timestamp(in.getLong()),
                readAll(in, StageWire::readRange),
                readAll(in, outputs -> readAll(outputs, StageWire::readOutput)),
                in.getVarInt(),
                in.getVarInt(),
                in.getVarLong(),
                isLimited ? in.getVarLong() : FileQuota.UNLIMITED);
    }

    private static void writeTask(TaskId task, ByteWriter out) {
        out.putLong(task.query());
        out.putVarInt(task.stage());
        out.putVarInt(task.number());
        out.putVarInt(task.attempt());
    }

    private static TaskId readTask(ByteReader in) {
        return new TaskId(in.getLong(), in.getVarInt(), in.getVarInt(), in.getVarInt());
    }

    private static void writeOutput(Output output, ByteWriter out) {
        writeTask(output.task(), out);
        out.putVarInt(output.node().value());
    }

    private static Output readOutput(ByteReader in) {
        return new Output(readTask(in), new NodeId(in.getVarInt()));
    }

    private static void writeRange(KeyRange range, ByteWriter out) {
        out.putBytes(range.start());
        ByteSlice end = range.end();
        out.putBoolean(end != null);
        if (end != null) {
            out.putBytes(end);
        }
    }

    private static KeyRange readRange(ByteReader in) {
        return new KeyRange(in.getBytes(), in.getBoolean() ? in.getBytes() : null);
    }

    private static <T> void writeAll(
            List<T> all, BiConsumer<T, ByteWriter> writer, ByteWriter out) {
        out.putVarInt(all.size());
        all.forEach(each -> writer.accept(each, out));
    }

    private static <T> List<T> readAll(ByteReader in, Function<ByteReader, T> reader) {
        int count = in.getCount();
        List<T> all = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            all.add(reader.apply(in));
        }
        return all;
    }

    private static void expectVersion(ByteReader in) {
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptBytes("a message about stages of version " + version);
        }
    }
}
