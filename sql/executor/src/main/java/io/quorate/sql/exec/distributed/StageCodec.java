package io.quorate.sql.exec.distributed;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.GroupingSets;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.exec.coprocessor.ExprCodec;
import io.quorate.sql.exec.coprocessor.FragmentCodec;
import io.quorate.sql.function.AggregateFunction;
import io.quorate.sql.function.ResolvedAggregate;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.plan.Fragment;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Pushdown;
import io.quorate.sql.plan.RowOrigin;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the tasks of a stage do, as bytes (docs/internals/rpc.md).
final class StageCodec {
    private static final int VERSION = 1;
    private static final int TABLE = 1;
    private static final int EARLIER = 2;
    private static final int FILTER = 3;
    private static final int PROJECT = 4;
    private static final int JOIN = 5;
    private static final int AGGREGATE = 6;
    private static final int WHOLE = 0;
    private static final int GIVING_STATES = 1;
    private static final int TAKING_STATES = 2;

    private final Functions functions;
    private final ExprCodec expressions;
    private final FragmentCodec fragments;

    StageCodec(Functions functions) {
        this.functions = functions;
        this.expressions = new ExprCodec(functions);
        this.fragments = new FragmentCodec(functions);
    }

    /// What a task needs of a stage.
    record Work(PlanNode plan, List<Scalar> keys, List<SqlType> keyTypes) {}

    /// @param parameters the values of `$1` and so on
    static ByteSlice write(Stage stage, @Nullable Object[] parameters) {
        ByteWriter out = new ByteWriter(512);
        out.putByte(VERSION);
        new Writer(out, parameters).stage(stage);
        return out.toSlice();
    }

    private record Writer(ByteWriter out, @Nullable Object[] parameters) {
        void stage(Stage stage) {
            node(stage.plan());
            scalars(stage.keys());
            ExprCodec.writeTypes(stage.keyTypes(), out);
        }

        private void node(PlanNode node) {
            switch (node) {
                case PlanNode.Given given -> input(given.origin());
                case PlanNode.Filter filter -> {
                    out.putByte(FILTER);
                    node(filter.input());
                    scalars(List.of(filter.condition()));
                }
                case PlanNode.Project project -> {
                    out.putByte(PROJECT);
                    node(project.input());
                    scalars(project.expressions());
                }
                case PlanNode.HashJoin join -> {
                    out.putByte(JOIN);
                    out.putByte(numberOf(join.kind()));
                    node(join.left());
                    node(join.right());
                    scalars(join.leftKeys());
                    scalars(join.rightKeys());
                    ExprCodec.writeTypes(join.keyTypes(), out);
                    optional(join.residual());
                    out.putVarInt(join.leftWidth());
                    out.putVarInt(join.rightWidth());
                }
                case PlanNode.Aggregate aggregate -> {
                    out.putByte(AGGREGATE);
                    node(aggregate.input());
                    scalars(aggregate.groups());
                    out.putVarInt(aggregate.calls().size());
                    aggregate.calls().forEach(this::call);
                }
                default -> throw Check.unreachable("the cutter leaves nothing else");
            }
        }

        private void input(RowOrigin input) {
            switch (input) {
                case RowOrigin.Table table -> {
                    out.putByte(TABLE);
                    Fragment fragment = table.fragment();
                    out.putBytes(FragmentCodec.write(fragment));
                    ExprCodec.writeTypes(fragment.givenTypes(), out);
                    table.positions().forEach(out::putVarInt);
                    out.putVarInt(table.width());
                }
                case RowOrigin.Earlier earlier -> {
                    out.putByte(EARLIER);
                    out.putVarInt(earlier.number());
                    out.putBoolean(earlier.isCopied());
                }
            }
        }

        private void call(PlanNode.GroupedCall grouped) {
            AggregateCall call = grouped.call();
            out.putByte(
                    switch (call.function().factory()) {
                        case PartialCalls.GivingStates _ -> GIVING_STATES;
                        case PartialCalls.TakingStates _ -> TAKING_STATES;
                        default -> WHOLE;
                    });
            out.putInt(call.function().oid());
            ExprCodec.writeTypes(call.resolved().argumentTypes(), out);
            ExprCodec.writeType(call.type(), out);
            out.putBoolean(call.distinct());
            scalars(grouped.arguments());
            optional(grouped.filter());
        }

        private void optional(@Nullable Scalar scalar) {
            scalars(scalar == null ? List.of() : List.of(scalar));
        }

        private void scalars(List<Scalar> all) {
            ExprCodec.writeAll(all.stream().map(each -> portable(each.expr())).toList(), out);
        }

        /// A column that is passed on unread may be of a type that is not known elsewhere.
        private Expr portable(Expr expr) {
            return expr instanceof Expr.ColumnRef(int slot, SqlType type)
                            && !Pushdown.isPortable(type)
                    ? new Expr.ColumnRef(slot, SqlType.TEXT)
                    : withValues(expr);
        }

        private Expr withValues(Expr expr) {
            return Exprs.rewrite(
                    expr,
                    each ->
                            each instanceof Expr.Parameter(int index, SqlType type, _)
                                    ? new Expr.Constant(parameters[index], type)
                                    : each);
        }
    }

    Work read(ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptBytes("a stage of version " + version);
        }
        Work work = new Work(node(in), scalars(in), ExprCodec.readTypes(in));
        in.expectEnd();
        return work;
    }

    private PlanNode node(ByteReader in) {
        int kind = in.getByte();
        return switch (kind) {
            case TABLE -> {
                Fragment fragment = fragments.read(in.getBytes());
                List<Integer> positions = new ArrayList<>();
                for (int left = ExprCodec.readTypes(in).size(); left > 0; left--) {
                    positions.add(in.getVarInt());
                }
                yield new PlanNode.Given(
                        new RowOrigin.Table(fragment, positions, in.getVarInt()), 1);
            }
            case EARLIER ->
                    new PlanNode.Given(new RowOrigin.Earlier(in.getVarInt(), in.getBoolean()), 1);
            case FILTER -> new PlanNode.Filter(node(in), scalars(in).getFirst(), 1);
            case PROJECT -> new PlanNode.Project(node(in), scalars(in), 1);
            case JOIN -> {
                JoinKind joinKind = kindOf(in.getByte());
                yield new PlanNode.HashJoin(
                        joinKind,
                        node(in),
                        node(in),
                        scalars(in),
                        scalars(in),
                        ExprCodec.readTypes(in),
                        optional(in),
                        in.getVarInt(),
                        in.getVarInt(),
                        1);
            }
            case AGGREGATE -> {
                PlanNode input = node(in);
                List<Scalar> groups = scalars(in);
                List<PlanNode.GroupedCall> calls = new ArrayList<>();
                for (int left = in.getCount(); left > 0; left--) {
                    calls.add(call(in));
                }
                yield new PlanNode.Aggregate(
                        input, groups, calls, GroupingSets.plain(groups.size()), 1);
            }
            default -> throw new CorruptBytes("a step of kind " + kind);
        };
    }

    private PlanNode.GroupedCall call(ByteReader in) {
        int phase = in.getByte();
        int oid = in.getInt();
        if (!(functions.byOid(oid) instanceof AggregateFunction function)) {
            throw new CorruptBytes("a stage calls the aggregate " + oid);
        }
        ResolvedAggregate whole =
                new ResolvedAggregate(function, ExprCodec.readTypes(in), ExprCodec.readType(in));
        ResolvedAggregate resolved =
                switch (phase) {
                    case WHOLE -> whole;
                    case GIVING_STATES ->
                            PartialCalls.with(
                                    whole, new PartialCalls.GivingStates(function.factory()));
                    case TAKING_STATES ->
                            PartialCalls.with(
                                    whole, new PartialCalls.TakingStates(function.factory()));
                    default -> throw new CorruptBytes("an aggregate in the phase " + phase);
                };
        boolean distinct = in.getBoolean();
        List<Scalar> arguments = scalars(in);
        Scalar filter = optional(in);
        AggregateCall call =
                new AggregateCall(
                        resolved,
                        arguments.stream().map(Scalar::expr).toList(),
                        distinct,
                        List.of(),
                        filter == null ? null : filter.expr());
        return new PlanNode.GroupedCall(call, arguments, List.of(), filter);
    }

    private List<Scalar> scalars(ByteReader in) {
        return expressions.readAll(in).stream().map(Scalar::of).toList();
    }

    private @Nullable Scalar optional(ByteReader in) {
        List<Scalar> found = scalars(in);
        return found.isEmpty() ? null : found.getFirst();
    }

    private static int numberOf(JoinKind kind) {
        return switch (kind) {
            case INNER -> 1;
            case LEFT -> 2;
            case RIGHT -> 3;
            case FULL -> 4;
            case SEMI -> 5;
            case ANTI -> 6;
        };
    }

    private static JoinKind kindOf(int number) {
        return switch (number) {
            case 1 -> JoinKind.INNER;
            case 2 -> JoinKind.LEFT;
            case 3 -> JoinKind.RIGHT;
            case 4 -> JoinKind.FULL;
            case 5 -> JoinKind.SEMI;
            case 6 -> JoinKind.ANTI;
            default -> throw new CorruptBytes("a join of kind " + number);
        };
    }
}
