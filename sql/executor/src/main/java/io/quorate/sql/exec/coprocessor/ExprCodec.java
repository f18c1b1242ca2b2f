package io.quorate.sql.exec.coprocessor;

import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.catalog.codec.DescriptorCodec;
import io.quorate.sql.function.ResolvedFunction;
import io.quorate.sql.function.ResolvedOperator;
import io.quorate.sql.function.SqlOperator;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.Coercion;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.cast.Casts;
import io.quorate.sql.type.encoding.ValueEncoding;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Expressions as bytes: those that compute the same in every session from built-in types. Functions,
/// operators and types travel as their oids and are found again.
public final class ExprCodec {
    private static final int CONSTANT = 1;
    private static final int COLUMN = 2;
    private static final int FUNCTION = 3;
    private static final int OPERATOR = 4;
    private static final int AND = 5;
    private static final int OR = 6;
    private static final int NOT = 7;
    private static final int IS_NULL = 8;
    private static final int IS_TRUTH = 9;
    private static final int IS_DISTINCT = 10;
    private static final int CASE = 11;
    private static final int COALESCE = 12;
    private static final int NULL_IF = 13;
    private static final int EXTREME = 14;
    private static final int CAST = 15;
    private static final int IN_LIST = 16;
    private static final int QUANTIFIED_ARRAY = 17;

    private final Functions functions;

    public ExprCodec(Functions functions) {
        this.functions = functions;
    }

    public static void writeType(SqlType type, ByteWriter out) {
        DescriptorCodec.writeType(type, out);
    }

    public static SqlType readType(ByteReader in) {
        return DescriptorCodec.readType(in);
    }

    public static void writeTypes(List<SqlType> types, ByteWriter out) {
        out.putVarInt(types.size());
        types.forEach(type -> writeType(type, out));
    }

    public static List<SqlType> readTypes(ByteReader in) {
        int count = in.getCount();
        List<SqlType> types = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            types.add(readType(in));
        }
        return types;
    }

    public static void writeAll(List<Expr> expressions, ByteWriter out) {
        out.putVarInt(expressions.size());
        expressions.forEach(each -> write(each, out));
    }

    public List<Expr> readAll(ByteReader in) {
        int count = in.getCount();
        List<Expr> expressions = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            expressions.add(read(in));
        }
        return expressions;
    }

    static void write(Expr expr, ByteWriter out) {
        switch (expr) {
            case Expr.Constant constant -> {
                out.putByte(CONSTANT);
                writeType(constant.type(), out);
                Object value = constant.value();
                out.putBoolean(value != null);
                if (value != null) {
                    ByteWriter bytes = new ByteWriter();
                    ValueEncoding.encode(constant.type(), value, bytes);
                    out.putBytes(bytes.toSlice());
                }
            }
            case Expr.ColumnRef column -> {
                out.putByte(COLUMN);
                out.putVarInt(column.slot());
                writeType(column.type(), out);
            }
            case Expr.Call call -> {
                writeCallee(call.callee(), out);
                writeType(call.type(), out);
                writeAll(call.children(), out);
            }
            case Expr.And and -> writeNode(AND, and, out);
            case Expr.Or or -> writeNode(OR, or, out);
            case Expr.Not not -> writeNode(NOT, not, out);
            case Expr.IsNull isNull -> {
                writeNode(IS_NULL, isNull, out);
                out.putBoolean(isNull.negated());
            }
            case Expr.IsTruth isTruth -> {
                writeNode(IS_TRUTH, isTruth, out);
                out.putBoolean(isTruth.truth());
                out.putBoolean(isTruth.negated());
            }
            case Expr.IsDistinct distinct -> {
                writeNode(IS_DISTINCT, distinct, out);
                writeCallee(distinct.equality(), out);
                out.putBoolean(distinct.negated());
            }
            case Expr.Case branches -> {
                writeNode(CASE, branches, out);
                writeType(branches.type(), out);
            }
            case Expr.Coalesce coalesce -> {
                writeNode(COALESCE, coalesce, out);
                writeType(coalesce.type(), out);
            }
            case Expr.NullIf nullIf -> {
                writeNode(NULL_IF, nullIf, out);
                writeCallee(nullIf.equality(), out);
            }
            case Expr.Extreme extreme -> {
                writeNode(EXTREME, extreme, out);
                writeType(extreme.type(), out);
                out.putBoolean(extreme.greatest());
            }
            case Expr.Cast cast -> {
                writeNode(CAST, cast, out);
                writeType(cast.type(), out);
                out.putBoolean(cast.explicit());
            }
            case Expr.InList list -> {
                writeNode(IN_LIST, list, out);
                writeCallee(list.equality(), out);
                out.putBoolean(list.negated());
            }
            case Expr.QuantifiedArray quantified -> {
                writeNode(QUANTIFIED_ARRAY, quantified, out);
                writeCallee(quantified.operator(), out);
                out.putBoolean(quantified.all());
            }
            default -> throw Check.unreachable("a fragment's expressions can travel");
        }
    }

    private static void writeNode(int number, Expr expr, ByteWriter out) {
        out.putByte(number);
        writeAll(expr.children(), out);
    }

    private static void writeCallee(Callee callee, ByteWriter out) {
        SqlOperator operator = callee.operator();
        out.putByte(operator == null ? FUNCTION : OPERATOR);
        out.putInt(operator == null ? callee.oid() : operator.oid());
        writeTypes(callee.argumentTypes(), out);
        writeType(callee.resultType(), out);
    }

    Expr read(ByteReader in) {
        int number = in.getByte();
        return switch (number) {
            case CONSTANT -> {
                SqlType type = readType(in);
                yield new Expr.Constant(
                        in.getBoolean() ? ValueEncoding.decode(type, in.getBytes()) : null, type);
            }
            case COLUMN -> new Expr.ColumnRef(in.getVarInt(), readType(in));
            case FUNCTION, OPERATOR -> {
                Callee callee = readCallee(number, in);
                SqlType type = readType(in);
                yield new Expr.Call(callee, readAll(in), type);
            }
            default -> readNode(number, readAll(in), in);
        };
    }

    private Expr readNode(int number, List<Expr> children, ByteReader in) {
        return switch (number) {
            case AND -> new Expr.And(children);
            case OR -> new Expr.Or(children);
            case NOT -> new Expr.Not(children.getFirst());
            case IS_NULL -> new Expr.IsNull(children.getFirst(), in.getBoolean());
            case IS_TRUTH ->
                    new Expr.IsTruth(children.getFirst(), in.getBoolean(), in.getBoolean());
            case IS_DISTINCT ->
                    new Expr.IsDistinct(
                            readCallee(in), children.get(0), children.get(1), in.getBoolean());
            case CASE -> new Expr.Case(children, readType(in));
            case COALESCE -> new Expr.Coalesce(children, readType(in));
            case NULL_IF -> new Expr.NullIf(readCallee(in), children.get(0), children.get(1));
            case EXTREME -> {
                SqlType type = readType(in);
                yield new Expr.Extreme(in.getBoolean(), children, type);
            }
            case CAST -> readCast(children.getFirst(), in);
            case IN_LIST -> new Expr.InList(readCallee(in), children, in.getBoolean());
            case QUANTIFIED_ARRAY -> {
                Callee operator = readCallee(in);
                yield new Expr.QuantifiedArray(
                        operator, in.getBoolean(), children.get(0), children.get(1));
            }
            default -> throw new CorruptBytes("an expression of kind " + number);
        };
    }

    private static Expr readCast(Expr operand, ByteReader in) {
        SqlType type = readType(in);
        boolean explicit = in.getBoolean();
        CastContext context = explicit ? CastContext.EXPLICIT : CastContext.ASSIGNMENT;
        Coercion coercion = Casts.find(operand.type(), type, context);
        if (coercion == null) {
            throw new CorruptBytes("no cast from " + operand.type() + " to " + type);
        }
        return new Expr.Cast(operand, type, coercion, explicit);
    }

    private Callee readCallee(ByteReader in) {
        return readCallee(in.getByte(), in);
    }

    private Callee readCallee(int number, ByteReader in) {
        int oid = in.getInt();
        List<SqlType> argumentTypes = readTypes(in);
        SqlType resultType = readType(in);
        Callee found =
                number == OPERATOR
                        ? operator(oid, argumentTypes, resultType)
                        : function(oid, argumentTypes, resultType);
        if (found == null) {
            throw new CorruptBytes("a fragment calls the function or operator " + oid);
        }
        return found;
    }

    private @Nullable Callee operator(int oid, List<SqlType> argumentTypes, SqlType resultType) {
        ResolvedOperator resolved = functions.operators().bound(oid, argumentTypes, resultType);
        return resolved == null ? null : Callee.of(resolved);
    }

    private @Nullable Callee function(int oid, List<SqlType> argumentTypes, SqlType resultType) {
        ResolvedFunction resolved = functions.bound(oid, argumentTypes, resultType);
        return resolved == null ? null : Callee.of(resolved);
    }
}
