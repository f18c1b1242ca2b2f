package io.quorate.sql.exec.scan;

import io.quorate.common.env.Cancellation;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.exec.coprocessor.FragmentResult;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.JoinKeys;
import io.quorate.sql.exec.runtime.MeasuredOperator;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.plan.Fragment;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.explain.Meter;
import io.quorate.sql.row.LongReference;
import io.quorate.sql.row.NeededValues;
import io.quorate.sql.vector.Column;
import io.quorate.txn.internal.Transaction.RowCursor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Gives the rows that regions chose, as a scan of the table would.
public final class GatherOperator implements Operator {
    /// Regions compute batches of 1,024 rows and run ahead. If fewer than this are expected, the first are read
    /// directly. An index range is pushed down only if many of its rows will be read.
    private static final int PROBE_ROWS_MAX = 256;

    /// How many more a probe reads where a filter may reject some.
    private static final int PROBE_SLACK_ROWS = 32;

    private final PlanNode.Gather node;
    private final Frame frame;
    private final NeededValues needed;
    private int expectedRows;
    private final int width;
    private final int[] positions;
    private final RuntimeFilters keyFilters;
    private @Nullable Gathering gathering;

    /// Reads what the regions left to this side.
    private @Nullable Operator scan;

    private @Nullable FragmentResult rows;
    private int row;
    private @Nullable Object @Nullable [] reused;

    /// The table's first rows, while they are read directly.
    private @Nullable RowCursor probe;

    private int probeRowsLeft;
    private int probedRows;
    private boolean isPushedDown;
    private boolean isPruned;

    /// Whether an ordinary scan does all the work, and counts itself.
    private boolean isAtGateway;

    /// Whether the session can change the arguments of the regions' filter between two rows.
    private boolean watchesSession;

    /// Whether it has done so. The gateway then filters the remaining ranges.
    private boolean isOutdated;

    /// The keys that `rows` came from.
    private @Nullable KeyRange answered;

    /// What neither the probe nor the regions were asked for yet.
    private @Nullable KeyRange rest;

    public GatherOperator(PlanNode.Gather node, Frame frame) {
        this.node = node;
        this.frame = frame;
        width = node.scan().table().table().columns().size();
        needed = frame.run().valueLoads().neededOf(node);
        keyFilters = new RuntimeFilters(node);
        positions = node.positions().stream().mapToInt(Integer::intValue).toArray();
    }

    @Override
    public void restrict(int slot, JoinKeys keys) {
        int column = node.positions().indexOf(slot);
        if (column >= 0
                && node.limit() == null
                && node.fragment().output() instanceof Fragment.Output.Rows given) {
            keyFilters.add(given.slots().get(column), keys);
        }
    }

    @Override
    public void expect(int rows) {
        expectedRows = rows;
    }

    @Override
    public void reuseRows() {
        reused = new Object[width];
    }

    @Override
    public void open() {
        if (!frame.admits(node.scan().guard(), Evaluator.NO_ROW)) {
            isPruned = true;
            return;
        }
        List<KeyRange> ranges = Gathering.rangesOf(node.scan(), frame);
        if (ranges == null) {
            scanAtGateway();
        } else if (node.scan() instanceof PlanNode.TableScan
                && expectedRows > 0
                && expectedRows <= PROBE_ROWS_MAX) {
            probeRowsLeft = expectedRows + (node.scan().filter() == null ? 0 : PROBE_SLACK_ROWS);
            probe = frame.context().statement().scan(ranges.getFirst(), false, probeRowsLeft);
        } else {
            pushDown(ranges);
        }
        if (!isAtGateway) {
            ScanCounts.ofScan(node.scan(), frame);
        }
    }

    private void scanAtGateway() {
        isAtGateway = true;
        isPushedDown = true;
        scan = frame.operator(node.scan());
        scan.open();
    }

    private void pushDown(List<KeyRange> ranges) {
        isPushedDown = true;
        gathering = Gathering.start(node, ranges, keyFilters, frame);
        watchesSession =
                (frame.run().mayStopEarly() || frame.run().callsVolatileFunction())
                        && node.fragment().output() instanceof Fragment.Output.Rows given
                        && given.order().isEmpty()
                        && keyFilters.filters().isEmpty()
                        && !node.arguments().stream()
                                .allMatch(argument -> Exprs.isImmutable(argument.expr()));
        if (gathering == null && ranges.size() > 1) {
            scanAtGateway();
        } else if (gathering == null) {
            Operator local = new TableScanOperator(localScan(), ranges.getFirst(), needed, frame);
            Meter meter = frame.context().meter();
            scan = meter == null ? local : new MeasuredOperator(local, meter, node.scan());
            scan.open();
        }
    }

    /// Reads ranges of the primary index at the gateway.
    private PlanNode.TableScan localScan() {
        PlanNode.Scan whole = node.scan();
        return new PlanNode.TableScan(
                whole.table(), whole.alias(), false, whole.filter(), null, whole.rows());
    }

    /// Null once the probe is used up; the regions then take the rest of the table.
    private @Nullable Object @Nullable [] nextProbed(RowCursor cursor) {
        while (probeRowsLeft > 0) {
            KeyValue found = cursor.next();
            if (found == null) {
                break;
            }
            if (--probeRowsLeft == 0) {
                rest =
                        new KeyRange(
                                found.key().successor(),
                                TableScanOperator.rangeOf(localScan()).end());
            }
            @Nullable Object[] values =
                    TableScanOperator.decodeLazily(node.scan().table(), false, found, frame);
            if (frame.passes(node.scan().filter(), values)) {
                if (LongReference.areIn(found.value())) {
                    frame.run().longValues().load(values, needed);
                }
                probedRows++;
                return values;
            }
        }
        cursor.close();
        probe = null;
        if (rest != null) {
            pushDown(List.of(rest));
        }
        return null;
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        @Nullable Object[] probed = probe == null ? null : nextProbed(probe);
        if (probed != null) {
            return probed;
        }
        if (watchesSession && gathering != null && gathering.isOutdated()) {
            watchesSession = false;
            isOutdated = true;
            if (rows != null && answered != null) {
                scanRange(gathering.rangeAfter(answered, row));
            }
        }
        while (true) {
            if (rows != null && row < rows.count()) {
                Cancellation.step();
                return row(rows.columns(), row++);
            }
            if (scan != null) {
                @Nullable Object[] found = scan.next();
                if (found != null) {
                    return found;
                }
                scan.close();
                scan = null;
            }
            Gathering.Answer answer = gathering == null ? null : gathering.next();
            if (answer == null) {
                return null;
            }
            rows = answer.result();
            answered = answer.range();
            row = 0;
            if (rows == null || isOutdated) {
                scanRange(answer.range());
            }
        }
    }

    private void scanRange(KeyRange range) {
        rows = null;
        scan = new TableScanOperator(localScan(), range, needed, frame);
        scan.open();
    }

    private @Nullable Object[] row(Column[] columns, int number) {
        @Nullable Object[] values = reused == null ? new Object[width] : reused;
        for (int i = 0; i < positions.length; i++) {
            values[positions[i]] = columns[i].getUnread(number);
        }
        return values;
    }

    @Override
    public void close() {
        if (probe != null) {
            probe.close();
            probe = null;
        }
        if (scan != null) {
            scan.close();
            scan = null;
        }
        if (gathering != null) {
            gathering.close();
            gathering = null;
        }
        Meter meter = frame.context().meter();
        if (meter != null && !isPruned && (probedRows > 0 || !isPushedDown)) {
            meter.probed(node, probedRows, isPushedDown);
        }
        rows = null;
    }
}
