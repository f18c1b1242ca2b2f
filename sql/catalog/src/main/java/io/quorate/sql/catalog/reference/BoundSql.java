package io.quorate.sql.catalog.reference;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Expression.FunctionCall;
import io.quorate.sql.parse.ast.Expression.NumberLiteral;
import io.quorate.sql.parse.ast.Expression.StringLiteral;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.OperatorName;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.print.AstPrinter;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.ValueEncoding;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The syntax of bound SQL: names and calls in a reserved schema, listed in
/// `docs/internals/storage-format.md`.
public final class BoundSql {
    public static final String SCHEMA = "pg_bound";
    private static final Pattern ID = Pattern.compile("\\d{1,9}");
    private static final Pattern FIELD = Pattern.compile(SCHEMA + ":(\\d{1,9}):(\\d{1,9})");

    private static final Pattern COLUMN = Pattern.compile(SCHEMA + ":(\\d{1,9})");

    /// Qualifies the oid of a user's collation.
    private static final List<String> COLLATIONS = List.of(SCHEMA, "collations");

    private BoundSql() {}

    /// What stands for a column of a FROM item, counted from 0, that shares its name with another.
    public static String columnName(int index) {
        return SCHEMA + ":" + index;
    }

    /// -1 unless it is a [#columnName].
    public static int columnIndex(String name) {
        Matcher matcher = COLUMN.matcher(name);
        return matcher.matches() ? Integer.parseInt(matcher.group(1)) : -1;
    }

    /// What stands for the name after ON CONSTRAINT.
    public static Name constraintName(long indexOid) {
        return new Name(SCHEMA + ":" + indexOid, 0);
    }

    /// The oid of the constraint's index; -1 unless the node is ON CONSTRAINT with a [#constraintName].
    public static int constraintOid(Node node) {
        return node instanceof DataStatement.ConflictTarget.Constraint constraint
                ? columnIndex(constraint.name().text())
                : -1;
    }

    /// A call in the reserved schema.
    public sealed interface Form {}

    /// A typed constant.
    ///
    /// @param data a string itself; for other types the row encoding in hexadecimal
    public record Value(int typeOid, int typmod, String data) implements Form {
        public static Value of(SqlType type, Object value) {
            if (type.kind().isString()) {
                return new Value(type.oid(), type.typmod(), (String) value);
            }
            ByteWriter out = new ByteWriter();
            ValueEncoding.encode(type, value, out);
            return new Value(
                    type.oid(),
                    type.typmod(),
                    HexFormat.of().formatHex(out.toSlice().toByteArray()));
        }

        public Object decode(SqlType type) {
            return type.kind().isString()
                    ? data
                    : ValueEncoding.decode(type, ByteSlice.wrap(HexFormat.of().parseHex(data)));
        }
    }

    /// A `ROW(…)` that becomes a value of a composite type.
    ///
    /// @param fields by attribute number
    public record CompositeRow(int typeOid, Map<Integer, Expression> fields) implements Form {
        /// With one element for each attribute that the type has now.
        public Compound.Row row(SqlType type) {
            List<Expression> elements = new ArrayList<>();
            for (SqlType.Field field : type.fields()) {
                elements.add(fields.getOrDefault(field.number(), new Expression.NullLiteral(0)));
            }
            return new Compound.Row(elements, true, 0);
        }
    }

    /// The whole row of the table that the expression belongs to.
    public record OwnRow() implements Form {}

    /// A function in FROM whose result columns are those of an entry of the range table.
    public record Expansion(int source, Expression call) implements Form {}

    /// A call of a user's routine. The name in `call` is the one that the routine had then.
    public record RoutineCall(int oid, FunctionCall call) implements Form {}

    /// An expression such as `a + b` or `NULLIF(a, b)` whose own operator is a user's.
    public record UserOperator(int oid, Expression use) implements Form {}

    /// An operand of a user's cast. As in PostgreSQL, the conversion outlives the cast.
    public record UserCast(Conversion conversion, Expression operand) implements Form {}

    /// @param function 0 for a conversion through text
    /// @param isOfElements whether it converts each element of an array
    public record Conversion(
            int typeOid, int typmod, int function, boolean isExplicit, boolean isOfElements) {}

    /// A value of a partition bound, of the type of `key`, as [Partitioning#conditionOf] writes it.
    public record PartitionValue(String text, Expression key) implements Form {}

    /// An attribute of a composite type, or a column of a table's row type.
    public record FieldId(int typeOid, int number) {
        /// Null for an ordinary field name.
        public static @Nullable FieldId parse(String name) {
            Matcher matcher = FIELD.matcher(name);
            return matcher.matches()
                    ? new FieldId(
                            Integer.parseInt(matcher.group(1)), Integer.parseInt(matcher.group(2)))
                    : null;
        }

        public String text() {
            return SCHEMA + ":" + typeOid + ":" + number;
        }

        public String nameIn(SqlType type) {
            for (SqlType.Field field : type.fields()) {
                if (field.number() == number) {
                    return field.name();
                }
            }
            throw new QuorateException(
                    ErrorCode.UNDEFINED_COLUMN,
                    "attribute " + number + " of type " + type.format() + " has been dropped");
        }
    }

    /// Null for ordinary SQL. Throws 3F000 for such a call in a client's statement: every form begins with a
    /// literal, and literals know whether a client sent them.
    public static @Nullable Form read(Node node) {
        if (!(node instanceof FunctionCall call) || !isReserved(call.name())) {
            return null;
        }
        List<Expression> arguments =
                call.arguments().stream().map(Expression.Argument::value).toList();
        if (arguments.isEmpty() || !isFromCatalog(arguments.getFirst())) {
            throw new QuorateException(
                            ErrorCode.INVALID_SCHEMA_NAME,
                            "schema \"" + SCHEMA + "\" does not exist")
                    .withPosition(call.position());
        }
        Expression first = arguments.getFirst();
        return switch (call.name().last()) {
            case "constant" ->
                    new Value(
                            integer(first),
                            integer(arguments.get(1)),
                            ((StringLiteral) arguments.get(2)).value());
            case "composite" -> {
                Map<Integer, Expression> fields = new TreeMap<>();
                for (int i = 1; i < arguments.size(); i += 2) {
                    fields.put(integer(arguments.get(i)), arguments.get(i + 1));
                }
                yield new CompositeRow(integer(first), fields);
            }
            case "routine" -> new RoutineCall(integer(first), (FunctionCall) arguments.get(1));
            case "user_operator" -> new UserOperator(integer(first), arguments.get(1));
            case "user_cast" ->
                    new UserCast(
                            new Conversion(
                                    integer(first),
                                    integer(arguments.get(1)),
                                    integer(arguments.get(2)),
                                    integer(arguments.get(3)) != 0,
                                    integer(arguments.get(4)) != 0),
                            arguments.get(5));
            case "own_row" -> new OwnRow();
            case "expand" -> new Expansion(integer(first), arguments.get(1));
            case "partition_value" ->
                    new PartitionValue(((StringLiteral) first).value(), arguments.get(1));
            default -> throw new CorruptBytes("unknown form of bound SQL: " + call.name().last());
        };
    }

    public static Expression write(Form form) {
        return switch (form) {
            case Value value ->
                    call(
                            "constant",
                            List.of(
                                    number(value.typeOid()),
                                    number(value.typmod()),
                                    new StringLiteral(value.data(), 0)));
            case CompositeRow row -> {
                List<Expression> arguments = new ArrayList<>(List.of(number(row.typeOid())));
                row.fields()
                        .forEach((number, value) ->
                                arguments.addAll(List.of(number(number), value)));
                yield call("composite", arguments);
            }
            case RoutineCall routine ->
                    call("routine", List.of(number(routine.oid()), routine.call()));
            case UserOperator operator ->
                    call("user_operator", List.of(number(operator.oid()), operator.use()));
            case UserCast(Conversion how, Expression operand) ->
                    call(
                            "user_cast",
                            List.of(
                                    number(how.typeOid()),
                                    number(how.typmod()),
                                    number(how.function()),
                                    number(how.isExplicit() ? 1 : 0),
                                    number(how.isOfElements() ? 1 : 0),
                                    operand));
            case OwnRow _ -> call("own_row", List.of(number(0)));
            case Expansion expansion ->
                    call("expand", List.of(number(expansion.source()), expansion.call()));
            case PartitionValue value ->
                    call(
                            "partition_value",
                            List.of(new StringLiteral(value.text(), 0), value.key()));
        };
    }

    /// A typed constant as bound SQL.
    public static String constant(SqlType type, Object value) {
        return AstPrinter.expression(write(Value.of(type, value)));
    }

    /// The name for a type's oid, or for an index into the range table.
    public static QualifiedName name(long id) {
        return new QualifiedName(List.of(SCHEMA, Long.toString(id)), 0);
    }

    /// The inverse of [#name]; -1 for an ordinary name.
    public static int id(QualifiedName name) {
        return isReserved(name) && ID.matcher(name.last()).matches()
                ? Integer.parseInt(name.last())
                : -1;
    }

    /// The name of an extension's operator. It holds the name of the extension, since its schema may be renamed.
    public static OperatorName operator(String extension, String symbol) {
        return new OperatorName(List.of(SCHEMA, extension), symbol, 0);
    }

    /// The extension in an [#operator]; null for an ordinary name.
    public static @Nullable String extensionOf(OperatorName name) {
        return name.schema().size() == 2 && name.schema().getFirst().equals(SCHEMA)
                ? name.schema().getLast()
                : null;
    }

    public static QualifiedName collationName(long oid) {
        return new QualifiedName(
                Stream.concat(COLLATIONS.stream(), Stream.of(Long.toString(oid))).toList(), 0);
    }

    /// The inverse of [#collationName]; -1 for any other node.
    public static long collationOid(Node node) {
        return node instanceof QualifiedName name
                        && name.qualifier().equals(COLLATIONS)
                        && name.last().matches("\\d{1,9}")
                ? Long.parseLong(name.last())
                : -1;
    }

    private static boolean isReserved(QualifiedName name) {
        return name.parts().size() == 2 && name.parts().getFirst().equals(SCHEMA);
    }

    private static boolean isFromCatalog(Expression literal) {
        return (literal instanceof NumberLiteral number && number.start() == Expression.NOT_SENT)
                || (literal instanceof StringLiteral string
                        && string.start() == Expression.NOT_SENT);
    }

    private static int integer(Expression literal) {
        return Integer.parseInt(((NumberLiteral) literal).text());
    }

    private static Expression number(int value) {
        return new NumberLiteral(Integer.toString(value), 0);
    }

    private static Expression call(String name, List<Expression> arguments) {
        return new FunctionCall(
                new QualifiedName(List.of(SCHEMA, name), 0),
                arguments.stream().map(Expression.Argument::positional).toList(),
                false,
                false,
                List.of(),
                List.of(),
                null,
                null,
                FunctionCall.Syntax.CALL,
                0);
    }
}
