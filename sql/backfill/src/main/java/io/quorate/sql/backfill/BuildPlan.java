package io.quorate.sql.backfill;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.algebra.BoundStatement.BoundCheck;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.codec.DescriptorCodec;
import io.quorate.sql.exec.ComputedColumns;
import io.quorate.sql.exec.RowConversion;
import io.quorate.sql.exec.coprocessor.ExprCodec;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.plan.ConversionPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Pushdown;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.row.RowVersions;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A [RowMapping] as expressions, for the tasks of other nodes. It carries its descriptors, which may be uncommitted.
///
/// @param conversion for an index build it has only hidden columns
/// @param writer see [RowMapping]
public record BuildPlan(
        TableDescriptor source, ConversionPlan conversion, boolean isRewrite, long writer) {
    /// For the entries of the table's secondary indexes.
    public static BuildPlan ofIndexes(
            TableDescriptor table, List<PlanNode.GeneratedColumn> generated) {
        List<PlanNode.GeneratedColumn> needed =
                generated.stream()
                        .filter(each ->
                                each.hidden() && RowMapping.isIndexed(table, each.position()))
                        .toList();
        return new BuildPlan(
                table,
                new ConversionPlan(table, List.of(), needed, List.of()),
                false,
                RowVersions.NO_WRITER);
    }

    /// Whether every node computes the same rows from it, without a session.
    boolean isPortable() {
        return columns().stream().allMatch(Pushdown::isPortable)
                && conversion.generated().stream()
                        .allMatch(each -> Pushdown.isPortable(each.value().expr()))
                && conversion.checks().stream()
                        .allMatch(each -> Pushdown.isPortable(each.condition().expr()));
    }

    /// The type of a column that is only copied does not matter, and may be a user's.
    private List<Expr> columns() {
        return conversion.columns().stream()
                .map(Scalar::expr)
                .map(each ->
                        each instanceof Expr.ColumnRef(int slot, SqlType type)
                                        && !Pushdown.isPortable(type)
                                ? new Expr.ColumnRef(slot, SqlType.TEXT)
                                : each)
                .toList();
    }

    RowMapping mapping(ExecutionContext context) {
        if (isRewrite) {
            return RowMapping.ofRewrite(
                    source, conversion.after(), new RowConversion(conversion).in(context), writer);
        }
        BitSet inputs = new BitSet();
        conversion.generated().forEach(each -> each.inputs().forEach(inputs::set));
        return RowMapping.ofIndexes(source, inputs, hiddenColumns(context));
    }

    /// Sets the hidden columns in rows of the target.
    Consumer<@Nullable Object[]> hiddenColumns(ExecutionContext context) {
        return new ComputedColumns(conversion.generated()).in(context);
    }

    ByteSlice encode() {
        ByteWriter out = new ByteWriter();
        out.putBytes(DescriptorCodec.write(source.withStatistics(null)));
        out.putBytes(DescriptorCodec.write(conversion.after().withStatistics(null)));
        ExprCodec.writeAll(columns(), out);
        ExprCodec.writeAll(
                conversion.generated().stream().map(each -> each.value().expr()).toList(), out);
        conversion.generated().forEach(each -> out.putVarInt(each.position()));
        ExprCodec.writeAll(
                conversion.checks().stream().map(each -> each.condition().expr()).toList(), out);
        for (PlanNode.NamedCheck check : conversion.checks()) {
            out.putString(check.kind().name());
            out.putString(check.name());
        }
        out.putBoolean(isRewrite);
        if (writer != RowVersions.NO_WRITER) {
            out.putVarLong(writer);
        }
        return out.intoSlice();
    }

    static BuildPlan decode(ByteSlice bytes, ExprCodec expressions) {
        ByteReader in = new ByteReader(bytes);
        TableDescriptor source = DescriptorCodec.readTable(in.getBytes());
        TableDescriptor target = DescriptorCodec.readTable(in.getBytes());
        List<Scalar> columns = expressions.readAll(in).stream().map(Scalar::of).toList();
        List<PlanNode.GeneratedColumn> generated = new ArrayList<>();
        for (Expr value : expressions.readAll(in)) {
            int position = in.getVarInt();
            generated.add(
                    new PlanNode.GeneratedColumn(
                            position,
                            target.columns().get(position).isHidden(),
                            Scalar.of(value),
                            Exprs.slots(value).stream().boxed().toList()));
        }
        List<PlanNode.NamedCheck> checks = new ArrayList<>();
        for (Expr condition : expressions.readAll(in)) {
            checks.add(
                    new PlanNode.NamedCheck(
                            BoundCheck.Kind.valueOf(in.getString()),
                            in.getString(),
                            Scalar.of(condition)));
        }
        return new BuildPlan(
                source,
                new ConversionPlan(target, columns, generated, checks),
                in.getBoolean(),
                in.remaining() > 0 ? in.getVarLong() : RowVersions.NO_WRITER);
    }
}
