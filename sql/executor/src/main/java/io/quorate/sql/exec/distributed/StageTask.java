package io.quorate.sql.exec.distributed;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Env;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.TableAccess;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.Execution;
import io.quorate.sql.exec.coprocessor.FragmentCodec;
import io.quorate.sql.exec.distributed.StageRequest.Assignment;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.exec.runtime.GivenRows;
import io.quorate.sql.exec.runtime.JoinKeys;
import io.quorate.sql.exec.spill.FileQuota;
import io.quorate.sql.exec.spill.NodeMemory;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.exec.spill.ShuffleOutput;
import io.quorate.sql.exec.spill.TemporaryFiles;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.plan.Fragment;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.RowOrigin;
import io.quorate.sql.plan.RuntimeFilter;
import io.quorate.sql.row.LongValueReader;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.TransactionManager;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Carries out one task, by one thread.
final class StageTask {
    private final Surroundings around;
    private final Assignment assignment;
    private final Transaction transaction;
    private final List<FetchedRows> fetched = new ArrayList<>();

    /// What all tasks of a node share.
    ///
    /// @param memory and `files`: what the node's queries use too
    /// @param outputs counts the tasks that were done
    record Surroundings(
            Env env,
            TransactionManager transactions,
            StageCodec codec,
            NodeMemory memory,
            TemporaryFiles files,
            LongAdder outputs) {}

    /// What came of it.
    ///
    /// @param output where it is done; close it
    record Result(StageReply reply, @Nullable ShuffleOutput output) {}

    StageTask(Surroundings around, Assignment assignment) {
        this.around = around;
        this.assignment = assignment;
        this.transaction = around.transactions().readAt(assignment.snapshot());
    }

    Result run() {
        Workspace workspace =
                new Workspace(
                        around.memory(),
                        around.files(),
                        assignment.memoryBytes(),
                        new FileQuota(assignment.fileBytesMax()));
        ShuffleOutput output = null;
        try {
            ShuffleOutput rows = new ShuffleOutput(workspace.spillable(), assignment.parts());
            fill(rows, workspace);
            output = rows;
            return new Result(new StageReply.Done(rows.rows(), rows.bytes()), output);
        } catch (QuorateException | CorruptBytes failure) {
            for (FetchedRows rows : fetched) {
                TaskId missing = rows.missing();
                if (missing != null) {
                    return new Result(new StageReply.Missing(missing), null);
                }
            }
            return new Result(new StageReply.Failed(String.valueOf(failure.getMessage())), null);
        } finally {
            if (output == null) {
                workspace.close();
            }
        }
    }

    private void fill(ShuffleOutput output, Workspace workspace) {
        StageCodec.Work work = around.codec().read(assignment.stage());
        RowHash hash = new RowHash(work.keys(), work.keyTypes());
        PhysicalPlan plan =
                new PhysicalPlan(
                        PhysicalPlan.Kind.SELECT,
                        work.plan(),
                        true,
                        false,
                        List.of(),
                        List.of(),
                        TableAccess.NONE,
                        PhysicalPlan.Planning.NONE,
                        null,
                        null,
                        null);
        ExecutionContext context = ExecutionContext.ofPart(transaction.statement(), workspace);
        try (Execution rows = CompiledPlan.ofStage(plan).startStage(context, this::rowsOf)) {
            for (@Nullable Object[] row = rows.next(); row != null; row = rows.next()) {
                output.add(hash.of(row), row);
            }
        }
        output.finish();
    }

    private GivenRows rowsOf(RowOrigin origin) {
        return switch (origin) {
            case RowOrigin.Table table ->
                    new Table(table.fragment(), table.positions(), table.width());
            case RowOrigin.Earlier earlier -> earlier(earlier.number(), earlier.isCopied());
        };
    }

    private final class Table implements GivenRows {
        private final Fragment fragment;
        private final List<Integer> positions;
        private final int width;

        Table(Fragment fragment, List<Integer> positions, int width) {
            this.fragment = fragment;
            this.positions = positions;
            this.width = width;
        }

        @Override
        public GivenRows restricted(int slot, JoinKeys keys) {
            int column = positions.indexOf(slot);
            ByteSlice filter = keys.filter();
            if (column < 0
                    || filter == null
                    || !(fragment.output() instanceof Fragment.Output.Rows given)) {
                return this;
            }
            List<RuntimeFilter> filters = new ArrayList<>(fragment.keyFilters());
            filters.add(new RuntimeFilter(given.slots().get(column), filter));
            return new Table(fragment.withKeyFilters(filters), positions, width);
        }

        @Override
        public RowSource open(LongValueReader longValues) {
            Transaction.ProgramCursor pieces =
                    transaction
                            .statement()
                            .run(
                                    assignment.ranges(),
                                    new Transaction.Program(
                                            FragmentCodec.write(fragment),
                                            false,
                                            assignment.isSpread()));
            if (pieces == null) {
                throw new IllegalStateException("a reading transaction wrote nothing");
            }
            return new TableRows(pieces, fragment.givenTypes(), positions, width, longValues);
        }
    }

    private GivenRows earlier(int input, boolean isCopied) {
        return longValues -> {
            FetchedRows rows =
                    new FetchedRows(
                            around.env(),
                            assignment.inputs().get(input),
                            isCopied ? 0 : assignment.part(),
                            longValues);
            fetched.add(rows);
            return rows;
        };
    }
}
