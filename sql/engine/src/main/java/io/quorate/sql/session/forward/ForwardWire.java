package io.quorate.sql.session.forward;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Network;
import io.quorate.sql.exec.NestedTables;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.sql.plan.explain.PlanPrinter;
import io.quorate.sql.plan.explain.PlanReport;
import io.quorate.sql.sequence.SequenceCache.Values;
import io.quorate.sql.session.forward.ForwardReply.Ending;
import io.quorate.sql.session.forward.ForwardReply.Result;
import io.quorate.sql.session.forward.ForwardRequest.Call;
import io.quorate.sql.session.forward.ForwardRequest.InLeaf;
import io.quorate.sql.session.forward.ForwardRequest.Whole;
import io.quorate.sql.session.plancache.PlanChoice.CustomRuns;
import io.quorate.sql.session.runner.SequenceState;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.LeafTransactions.Receipt;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The service of forwarded statements (docs/internals/rpc.md).
public final class ForwardWire {

    /// After this long the gateway goes on without an answer.
    public static final long CALL_NANOS = 2_000_000_000L;

    public static final Network.Service<ForwardRequest, ForwardReply> SERVICE =
            new Network.Service<>("forward", new Requests(), new Replies());

    private static final int VERSION = 1;
    private static final int REPLY_WITH_LOCKS_VERSION = 2;
    private static final List<TableLockMode> MODES = List.of(TableLockMode.values());

    private ForwardWire() {}

    /// For a receipt.
    public static ByteSlice encode(ForwardReply reply) {
        ByteWriter out = new ByteWriter(64);
        SERVICE.replies().write(reply, out);
        return out.intoSlice();
    }

    static ForwardReply decode(ByteSlice receipt) {
        return SERVICE.replies().read(new ByteReader(receipt));
    }

    private static final class Requests implements Codec<ForwardRequest> {
        @Override
        public void write(ForwardRequest request, ByteWriter out) {
            out.putByte(VERSION);
            out.putBytes(request.session());
            out.putVarLong(request.schemaVersion());
            out.putLong(request.transactionMicros());
            out.putLong(request.statementMicros());
            out.putVarLong(request.limitMillis());
            out.putBoolean(request.holdsAdvisoryLocks());
            out.putVarInt(request.hiddenRows());
            putSequences(request.sequences(), out);
            switch (request.scope()) {
                case InLeaf(ByteSlice seed, boolean hasSiblings, boolean hasChecks) -> {
                    out.putBoolean(false);
                    out.putBytes(seed);
                    out.putBoolean(hasSiblings);
                    out.putBoolean(hasChecks);
                }
                case Whole(Receipt receipt, boolean isOptimistic) -> {
                    out.putBoolean(true);
                    out.putBytes(receipt.key());
                    out.putLong(receipt.start().value());
                    out.putBoolean(isOptimistic);
                }
            }
            putList(
                    request.calls(),
                    out,
                    call -> {
                        out.putString(call.sql());
                        putList(call.parameterTypes(), out, out::putInt);
                        out.putBytes(call.values());
                        putList(call.columnTypes(), out, out::putInt);
                        out.putVarInt(call.rowsMax());
                        putNested(call.nested(), out);
                        putCustomRuns(call.customRuns(), out);
                    });
            PlanReport.Format explain = request.explain();
            out.putBoolean(explain != null);
            if (explain != null) {
                out.putBoolean(explain.style().verbose());
                out.putBoolean(explain.style().costs());
                out.putBoolean(explain.style().timing());
                out.putBoolean(explain.isJson());
            }
        }

        @Override
        public ForwardRequest read(ByteReader in) {
            getVersion(in, VERSION);
            return new ForwardRequest(
                    in.getBytes(),
                    in.getVarLong(),
                    in.getLong(),
                    in.getLong(),
                    in.getVarLong(),
                    in.getBoolean(),
                    in.getVarInt(),
                    getSequences(in),
                    in.getBoolean()
                            ? new Whole(
                                    new Receipt(in.getBytes(), new Timestamp(in.getLong())),
                                    in.getBoolean())
                            : new InLeaf(in.getBytes(), in.getBoolean(), in.getBoolean()),
                    getList(
                            in,
                            () ->
                                    new Call(
                                            in.getString(),
                                            getList(in, in::getInt),
                                            in.getBytes(),
                                            getList(in, in::getInt),
                                            in.getVarInt(),
                                            getNested(in),
                                            getCustomRuns(in))),
                    in.getBoolean()
                            ? new PlanReport.Format(
                                    new PlanPrinter.Style(
                                            in.getBoolean(), in.getBoolean(), in.getBoolean()),
                                    in.getBoolean())
                            : null);
        }
    }

    private static final class Replies implements Codec<ForwardReply> {
        private static final List<Ending> ENDINGS = List.of(Ending.values());

        @Override
        public void write(ForwardReply reply, ByteWriter out) {
            List<NestedTables.Lock> locks = reply.tableLocks();
            out.putByte(locks == null ? VERSION : REPLY_WITH_LOCKS_VERSION);
            putList(reply.results(), out, result -> putResult(result, out));
            out.putByte(ENDINGS.indexOf(reply.ending()));
            ByteSlice delta = reply.delta();
            out.putBoolean(delta != null);
            if (delta != null) {
                out.putBytes(delta);
            }
            putSequences(reply.sequences(), out);
            putValues(reply.used(), out);
            out.putVarInt(reply.hiddenRows());
            out.putLong(reply.timestamp().value());
            out.putBoolean(reply.isMisplaced());
            if (locks != null) {
                putLocks(locks, out);
            }
        }

        private static void putResult(Result result, ByteWriter out) {
            out.putVarLong(result.affectedRows());
            out.putVarInt(result.rowCount());
            out.putBytes(result.rows());
            out.putBytes(result.checks());
            out.putBytes(result.changes());
            putCustomRuns(result.customRuns(), out);
            PlanReport report = result.report();
            out.putBoolean(report != null);
            if (report != null) {
                putList(report.steps(), out, out::putString);
                out.putVarLong(report.keysRead());
                out.putBoolean(report.hasStages());
            }
        }

        @Override
        public ForwardReply read(ByteReader in) {
            int version = getVersion(in, REPLY_WITH_LOCKS_VERSION);
            return new ForwardReply(
                    getList(in, () -> getResult(in)),
                    getEnding(in),
                    in.getBoolean() ? in.getBytes() : null,
                    getSequences(in),
                    getValues(in),
                    in.getVarInt(),
                    new Timestamp(in.getLong()),
                    in.getBoolean(),
                    version == VERSION ? null : getLocks(in));
        }

        private static Result getResult(ByteReader in) {
            return new Result(
                    in.getVarLong(),
                    in.getVarInt(),
                    in.getBytes(),
                    in.getBytes(),
                    in.getBytes(),
                    getCustomRuns(in),
                    in.getBoolean()
                            ? new PlanReport(
                                    getList(in, in::getString), in.getVarLong(), in.getBoolean())
                            : null);
        }

        private static Ending getEnding(ByteReader in) {
            int number = in.getByte();
            if (number >= ENDINGS.size()) {
                throw new CorruptBytes("a forwarded statement ends with " + number);
            }
            return ENDINGS.get(number);
        }
    }

    private static void putNested(NestedTables nested, ByteWriter out) {
        out.putBoolean(nested.ranStatements());
        if (nested.ranStatements()) {
            out.putBoolean(nested.writes());
            out.putBoolean(nested.locksOnDemand());
            putList(nested.changed(), out, out::putVarLong);
            putList(nested.scanned(), out, out::putVarLong);
            putLocks(nested.locks(), out);
        }
    }

    private static void putLocks(List<NestedTables.Lock> locks, ByteWriter out) {
        putList(
                locks,
                out,
                lock -> {
                    out.putVarLong(lock.table());
                    out.putByte(MODES.indexOf(lock.mode()));
                });
    }

    private static List<NestedTables.Lock> getLocks(ByteReader in) {
        return getList(in, () -> new NestedTables.Lock(in.getVarLong(), getMode(in)));
    }

    private static NestedTables getNested(ByteReader in) {
        if (!in.getBoolean()) {
            return NestedTables.NONE;
        }
        return new NestedTables(
                true,
                in.getBoolean(),
                in.getBoolean(),
                getList(in, in::getVarLong),
                getList(in, in::getVarLong),
                getLocks(in));
    }

    private static TableLockMode getMode(ByteReader in) {
        int number = in.getByte();
        if (number >= MODES.size()) {
            throw new CorruptBytes("a table lock of mode " + number);
        }
        return MODES.get(number);
    }

    private static void putSequences(SequenceState state, ByteWriter out) {
        out.putVarInt(state.current().size());
        state.current()
                .forEach((oid, value) -> {
                    out.putVarLong(oid);
                    out.putLong(value);
                });
        out.putVarLong(state.lastOid());
        putValues(state.drawn(), out);
    }

    private static void putCustomRuns(CustomRuns runs, ByteWriter out) {
        out.putVarLong(runs.count());
        if (runs.count() > 0) {
            out.putLong(Double.doubleToLongBits(runs.cost()));
        }
    }

    private static CustomRuns getCustomRuns(ByteReader in) {
        long count = in.getVarLong();
        return count == 0
                ? CustomRuns.NONE
                : new CustomRuns(count, Double.longBitsToDouble(in.getLong()));
    }

    private static void putValues(List<Values> all, ByteWriter out) {
        putList(
                all,
                out,
                values -> {
                    out.putVarLong(values.oid());
                    out.putLong(values.first());
                    out.putVarLong(values.count());
                });
    }

    private static SequenceState getSequences(ByteReader in) {
        Map<Long, Long> current = new TreeMap<>();
        for (int left = in.getCount(); left > 0; left--) {
            current.put(in.getVarLong(), in.getLong());
        }
        return new SequenceState(current, in.getVarLong(), getValues(in));
    }

    private static List<Values> getValues(ByteReader in) {
        return getList(in, () -> new Values(in.getVarLong(), in.getLong(), in.getVarLong()));
    }

    private static <T> void putList(List<T> items, ByteWriter out, Consumer<T> put) {
        out.putVarInt(items.size());
        items.forEach(put);
    }

    private static <T> List<T> getList(ByteReader in, Supplier<T> get) {
        int count = in.getCount();
        List<T> items = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            items.add(get.get());
        }
        return items;
    }

    private static int getVersion(ByteReader in, int newest) {
        int version = in.getByte();
        if (version < VERSION || version > newest) {
            throw new CorruptBytes("a forwarded statement of version " + version);
        }
        return version;
    }
}
