package io.quorate.txn.lock;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Network.Service;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.WaitGraph.Blocker;
import io.quorate.txn.api.WaitGraph.Verdict;
import io.quorate.txn.api.WaitGraph.Waiter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// The deadlock detector's service and its bytes. Described in `docs/internals/rpc.md`.
final class DetectorCodecs {
    private static final int VERSION = 2;

    private DetectorCodecs() {}

    static Service<DetectorRequest, Verdict> service() {
        return new Service<>("deadlock", new Requests(), new Verdicts());
    }

    private static final class Requests implements Codec<DetectorRequest> {
        @Override
        public void write(DetectorRequest request, ByteWriter out) {
            out.putByte(VERSION);
            switch (request) {
                case DetectorRequest.Waits(Waiter waiter, List<Blocker> blockers, long ttl) -> {
                    out.putByte(1);
                    writeWaiter(waiter, out);
                    out.putVarInt(blockers.size());
                    blockers.forEach(blocker -> writeBlocker(blocker, out));
                    out.putVarLong(ttl);
                }
                case DetectorRequest.WaitsNoMore(Waiter waiter) -> {
                    out.putByte(2);
                    writeWaiter(waiter, out);
                }
            }
        }

        @Override
        public DetectorRequest read(ByteReader in) {
            expectVersion(in);
            int kind = in.getByte();
            return switch (kind) {
                case 1 ->
                        new DetectorRequest.Waits(
                                readWaiter(in),
                                readList(in, DetectorCodecs::readBlocker),
                                in.getVarLong());
                case 2 -> new DetectorRequest.WaitsNoMore(readWaiter(in));
                default -> throw new CorruptBytes("no request to the detector has kind " + kind);
            };
        }
    }

    private static final class Verdicts implements Codec<Verdict> {
        @Override
        public void write(Verdict verdict, ByteWriter out) {
            out.putByte(VERSION);
            switch (verdict) {
                case Verdict.KeepWaiting() -> out.putByte(1);
                case Verdict.Deadlock(List<Waiter> cycle) -> {
                    out.putByte(2);
                    out.putVarInt(cycle.size());
                    cycle.forEach(member -> writeWaiter(member, out));
                }
                case Verdict.Overtake() -> out.putByte(3);
            }
        }

        @Override
        public Verdict read(ByteReader in) {
            expectVersion(in);
            int kind = in.getByte();
            return switch (kind) {
                case 1 -> new Verdict.KeepWaiting();
                case 2 -> new Verdict.Deadlock(readList(in, DetectorCodecs::readWaiter));
                case 3 -> new Verdict.Overtake();
                default -> throw new CorruptBytes("no reply of the detector has kind " + kind);
            };
        }
    }

    private static void writeWaiter(Waiter waiter, ByteWriter out) {
        out.putInt(waiter.session());
        out.putVarInt(waiter.transactions().size());
        waiter.transactions().forEach(start -> out.putLong(start.value()));
    }

    private static Waiter readWaiter(ByteReader in) {
        return new Waiter(in.getInt(), readList(in, each -> new Timestamp(each.getLong())));
    }

    private static void writeBlocker(Blocker blocker, ByteWriter out) {
        switch (blocker) {
            case Blocker.RowHolder(Timestamp transaction) -> {
                out.putByte(1);
                out.putLong(transaction.value());
            }
            case Blocker.Holder(int session) -> {
                out.putByte(2);
                out.putInt(session);
            }
            case Blocker.Queued(int session) -> {
                out.putByte(3);
                out.putInt(session);
            }
        }
    }

    private static Blocker readBlocker(ByteReader in) {
        int kind = in.getByte();
        return switch (kind) {
            case 1 -> new Blocker.RowHolder(new Timestamp(in.getLong()));
            case 2 -> new Blocker.Holder(in.getInt());
            case 3 -> new Blocker.Queued(in.getInt());
            default -> throw new CorruptBytes("no blocker has kind " + kind);
        };
    }

    private static <T> List<T> readList(ByteReader in, Function<ByteReader, T> element) {
        int count = in.getCount();
        List<T> all = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            all.add(element.apply(in));
        }
        return List.copyOf(all);
    }

    private static void expectVersion(ByteReader in) {
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptBytes("the detector speaks version " + VERSION + ", not " + version);
        }
    }
}
