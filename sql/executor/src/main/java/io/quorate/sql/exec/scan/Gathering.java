package io.quorate.sql.exec.scan;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.common.version.ClusterFeature;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.statistics.TableStatistics;
import io.quorate.sql.exec.coprocessor.FragmentCodec;
import io.quorate.sql.exec.coprocessor.FragmentPrograms;
import io.quorate.sql.exec.coprocessor.FragmentResult;
import io.quorate.sql.exec.expression.ExpressionCompiler;
import io.quorate.sql.exec.row.RowOperators;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.plan.Fragment;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.plan.explain.Meter;
import io.quorate.sql.row.ColumnSource;
import io.quorate.sql.row.NeededValues;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.version.RequiredVersion;
import io.quorate.txn.internal.Transaction.Piece;
import io.quorate.txn.internal.Transaction.Program;
import io.quorate.txn.internal.Transaction.ProgramCursor;
import io.quorate.txn.internal.Transaction.RowCursor;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// One run of a [PlanNode.Gather]: asks the regions and reads their answers.
public final class Gathering implements AutoCloseable {
    /// A smaller scan takes a few milliseconds from the leader's cache, and little room in it.
    private static final double LARGE_ROWS_MIN = 100_000;

    private final PlanNode.Gather node;
    private final RuntimeFilters keyFilters;
    private final Frame frame;
    private final Fragment fragment;
    private final List<SqlType> types;
    private Object sessionState;
    private final ProgramCursor pieces;
    private long keysRead;
    private long rowsRead;
    private long rowsGiven;

    private Gathering(
            PlanNode.Gather node,
            RuntimeFilters keyFilters,
            Frame frame,
            Fragment fragment,
            ProgramCursor pieces) {
        this.node = node;
        this.keyFilters = keyFilters;
        this.frame = frame;
        this.pieces = pieces;
        this.fragment = fragment;
        sessionState = frame.call().sessionState();
        types = fragment.givenTypes();
    }

    /// What regions are sent; null where that cannot be computed, which matters only if there are rows, or where
    /// some node may lack one of its built-ins.
    static @Nullable Fragment fragment(PlanNode.Gather node, Frame frame) {
        if (!RequiredVersion.isMet(
                frame.context().clusterVersion(), node.fragment()::addBuiltIns)) {
            return null;
        }
        List<Expr> arguments = arguments(node, frame);
        return arguments == null
                ? null
                : node.fragment().mapExpressions(expr -> withValues(expr, arguments));
    }

    /// Whether a scan is expected to read enough rows to be spread over the replicas.
    public static boolean isLarge(PlanNode.Scan scan) {
        TableStatistics statistics = scan.table().table().statistics();
        return switch (scan) {
            case PlanNode.TableScan _ -> statistics != null && statistics.rows() >= LARGE_ROWS_MIN;
            case PlanNode.IndexScan range -> range.rows() >= LARGE_ROWS_MIN;
        };
    }

    /// The keys that a scan reads; null unless they are one range, or one in each bucket.
    public static @Nullable List<KeyRange> rangesOf(PlanNode.Scan scan, Frame frame) {
        return switch (scan) {
            case PlanNode.TableScan table -> List.of(TableScanOperator.rangeOf(table));
            case PlanNode.IndexScan index -> {
                List<KeyRange> ranges =
                        KeyRanges.ranges(
                                index.table(),
                                index.access(),
                                index.access().index(),
                                frame,
                                Evaluator.NO_ROW);
                yield ranges.size() == index.access().spans().getFirst().buckets() ? ranges : null;
            }
        };
    }

    /// Null where it has to be done here: also because the transaction wrote to the table.
    public static @Nullable Gathering start(
            PlanNode.Gather node, List<KeyRange> ranges, RuntimeFilters keyFilters, Frame frame) {
        Fragment fragment = fragment(node, frame);
        if (fragment == null) {
            return null;
        }
        if (node.limit() != null) {
            long limit = RowOperators.limit(node.limit(), frame);
            long offset = RowOperators.offset(node.offset(), frame);
            fragment = fragment.withLimit(limit + offset < 0 ? Long.MAX_VALUE : limit + offset);
        }
        fragment = withNeeded(fragment, node, frame);
        ByteSlice code = FragmentCodec.write(fragment.withKeyFilters(keyFilters.filters()));
        if (frame.context().keyMeter() != null) {
            code = FragmentPrograms.counting(code);
        }
        ProgramCursor pieces =
                frame.context()
                        .statement()
                        .run(ranges, new Program(code, fragment.isBrief(), isLarge(node.scan())));
        return pieces == null ? null : new Gathering(node, keyFilters, frame, fragment, pieces);
    }

    /// Lets the regions give references in place of the long values that are not needed yet.
    static Fragment withNeeded(Fragment fragment, PlanNode.Gather node, Frame frame) {
        NeededValues needed = frame.run().valueLoads().neededOf(node);
        return needed.isAll() || !sendsReferences(frame)
                ? fragment
                : fragment.withNeeded(needed, node.positions());
    }

    /// Returns whether all nodes can read references to long values in their messages.
    static boolean sendsReferences(Frame frame) {
        return frame.context().clusterVersion() >= ClusterFeature.UNREAD_VALUES.since();
    }

    private static @Nullable List<Expr> arguments(PlanNode.Gather node, Frame frame) {
        List<Expr> values = new ArrayList<>();
        try {
            for (Scalar argument : node.arguments()) {
                Object value = frame.evaluate(argument, Evaluator.NO_ROW);
                values.add(new Expr.Constant(value, argument.expr().type()));
            }
            return values;
        } catch (QuorateException _) {
            return null;
        }
    }

    private static Expr withValues(Expr expr, List<Expr> arguments) {
        return Exprs.rewrite(
                expr,
                each ->
                        each instanceof Expr.Correlated argument
                                ? arguments.get(argument.index())
                                : each);
    }

    /// Whether a change of the session has given the regions' filter other arguments.
    boolean isOutdated() {
        Object now = frame.call().sessionState();
        if (now.equals(sessionState)) {
            return false;
        }
        sessionState = now;
        Fragment current = fragment(node, frame);
        return current == null || !current.filter().equals(fragment.filter());
    }

    /// Returns the part of an answer's range that follows its first rows. An answer has no keys, so
    /// this reads the rows again and counts those that pass the regions' filter.
    KeyRange rangeAfter(KeyRange range, int givenRows) {
        TableRows table = node.scan().table();
        List<ColumnSource> sources =
                IntStream.range(0, table.table().columns().size())
                        .mapToObj(table::sourceOf)
                        .toList();
        Evaluator filter =
                ExpressionCompiler.evaluatorOf(
                        Exprs.mapSlots(
                                Exprs.and(fragment.filter()),
                                slot -> sources.indexOf(fragment.columns().get(slot))));
        ByteSlice start = range.start();
        try (RowCursor rows = frame.context().statement().scan(range, false, 0)) {
            for (int passed = 0; passed < givenRows; ) {
                Cancellation.step();
                KeyValue found =
                        Check.present(rows.next(), "the snapshot has the rows of an answer");
                passed +=
                        filter.holds(
                                        frame,
                                        TableScanOperator.decodeLazily(table, false, found, frame))
                                ? 1
                                : 0;
                start = found.key().successor();
            }
        }
        return new KeyRange(start, range.end());
    }

    /// What came of some rows.
    ///
    /// @param result null where the region left these rows to the gateway
    public record Answer(KeyRange range, @Nullable FragmentResult result) {}

    /// The next answer in the order of keys; null after the last.
    public @Nullable Answer next() {
        Cancellation.check();
        Piece piece = pieces.next();
        if (piece == null) {
            return null;
        }
        keysRead += FragmentResult.keysRead(piece.result());
        FragmentResult result = FragmentResult.read(types, piece.result());
        if (result != null) {
            if (fragment.output() instanceof Fragment.Output.Rows) {
                result.placeLongValues(frame.run().longValues());
            }
            rowsRead += result.rowsRead();
            rowsGiven += result.count();
        }
        return new Answer(piece.range(), result);
    }

    @Override
    public void close() {
        pieces.close();
        Meter keyMeter = frame.context().keyMeter();
        if (keyMeter != null) {
            keyMeter.addKeysRead(keysRead);
        }
        Meter meter = frame.context().meter();
        if (meter != null) {
            meter.gathered(node, rowsRead, rowsGiven, pieces.effort());
            meter.restricted(node, keyFilters.columns());
        }
    }
}
