package io.quorate.sql.ddl.table;

import static io.quorate.sql.catalog.part.IndexAttribute.DeclaredMethod.BLOOM;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexAttribute.BtreeClass;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.TableStatement.CreateIndex;
import io.quorate.sql.parse.ast.TableStatement.IndexElement;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.Types;
import io.quorate.sql.type.cast.Casts;
import io.quorate.sql.type.value.Datums;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Checks the operator classes of an ordered index, and records those that are not the default. The
/// index always uses the equality of its columns' types, so a unique one refuses a class with another.
final class BtreeOperatorClasses {
    private static final Set<String> NEVER_DEFAULT =
            Set.of(
                    "text_pattern_ops",
                    "varchar_pattern_ops",
                    "bpchar_pattern_ops",
                    "citext_pattern_ops",
                    "varchar_ops",
                    "cidr_ops");

    /// The end of the name of a BRIN class, which begins with the name of its type.
    private static final Pattern BRIN_SUFFIX =
            Pattern.compile("_(?:minmax|minmax_multi|bloom|inclusion)_ops$");

    /// Matches the default classes of BRIN.
    private static final Pattern BRIN_DEFAULT =
            Pattern.compile("(?!inet_)\\w+_minmax_ops|\\w+_inclusion_ops");

    private BtreeOperatorClasses() {}

    /// @param keys the columns of the statement's elements
    static IndexDescriptor applied(
            CreateIndex statement, IndexDescriptor index, List<ColumnDescriptor> keys) {
        List<BtreeClass> classes = new ArrayList<>();
        for (IndexElement element : statement.elements()) {
            classes.add(classOf(statement, element, keys.get(classes.size()).type()));
        }
        if (!index.methodName().equals(statement.method())) {
            // The index is shown as a B-tree, which has other classes.
            return index;
        }
        return index.withBtreeClasses(classes);
    }

    /// Checks the recorded classes of the columns whose types have changed.
    static void requireTypes(IndexDescriptor index, TableDescriptor before, TableDescriptor after) {
        for (int i = 0; i < index.columnIds().size(); i++) {
            BtreeClass recorded = index.btreeClass(i);
            SqlType type = after.columnsOf(index).get(i).type();
            requireDefaultClass(index.methodName(), type);
            if (!recorded.equals(BtreeClass.DEFAULT)
                    && !type.sameTypeAs(before.columnsOf(index).get(i).type())) {
                requireAccepts(index.methodName(), recorded.name(), type);
                if (index.isDistinct() || index.isExclusion()) {
                    requireOwnEquality(recorded.name(), type);
                }
            }
        }
    }

    /// Throws 0A000 if a class has other duplicates than the type: `bpchar` ignores trailing spaces,
    /// and `citext` ignores case.
    static void requireOwnEquality(String name, SqlType type) {
        SqlType input = inputType(name);
        if (input != null
                && !input.sameTypeAs(type)
                && Casts.isBinaryCoercible(type, input)
                && (input.kind() == TypeKind.BPCHAR || type.kind() == TypeKind.CITEXT)) {
            throw DdlErrors.unsupported(
                            "a unique index on %s with the operator class %s"
                                    .formatted(type.withTypmod(-1).format(), name),
                            0)
                    .withHint("Index the expression (column::%s) instead.".formatted(input.name()));
        }
    }

    private static BtreeClass classOf(CreateIndex statement, IndexElement element, SqlType type) {
        QualifiedName written = element.operatorClass();
        if (written == null) {
            requireDefaultClass(statement.method(), type);
            return BtreeClass.DEFAULT;
        }
        String name = written.last();
        requireAccepts(statement.method(), name, type);
        if (!element.operatorClassOptions().isEmpty() && !statement.method().equals("brin")) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "operator class " + name + " has no options");
        }
        if (statement.method().equals("brin")) {
            return BRIN_DEFAULT.matcher(name).matches()
                    ? BtreeClass.DEFAULT
                    : new BtreeClass(name, false);
        }
        if (statement.unique()) {
            requireOwnEquality(name, type);
        }
        String usual = type.kind() == TypeKind.VARCHAR ? "text_ops" : type.name() + "_ops";
        return NEVER_DEFAULT.contains(name) || (type.kind().isString() && !name.equals(usual))
                ? new BtreeClass(
                        name,
                        statement.method().equals("btree")
                                && name.endsWith("_pattern_ops")
                                && element.collation() == null)
                : BtreeClass.DEFAULT;
    }

    /// Throws 42704 if `bloom` has no class for the type. It has those of `integer` and `text`.
    private static void requireDefaultClass(String method, SqlType type) {
        if (method.equals(BLOOM)
                && !Casts.isBinaryCoercible(type, SqlType.INT4)
                && !Casts.isBinaryCoercible(type, SqlType.TEXT)) {
            throw InvertedIndexes.noDefaultClass(method, type);
        }
    }

    /// Throws unless the access method has the class, and the class accepts the type.
    private static void requireAccepts(String method, String written, SqlType type) {
        String name =
                method.equals("brin") ? BRIN_SUFFIX.matcher(written).replaceFirst("_ops") : written;
        SqlType input = inputType(name);
        Boolean accepts =
                switch (name) {
                    case "array_ops" -> type.isArray();
                    case "enum_ops" -> type.kind() == TypeKind.ENUM;
                    case "range_ops" -> type.kind() == TypeKind.RANGE;
                    case "multirange_ops" -> type.kind() == TypeKind.MULTIRANGE;
                    case "record_ops", "record_image_ops" -> type.kind() == TypeKind.RECORD;
                    default -> input == null ? null : Casts.isBinaryCoercible(type, input);
                };
        if (accepts == null || (method.equals(BLOOM) && !name.matches("(int4|text)_ops"))) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_OBJECT,
                    "operator class \"%s\" does not exist for access method \"%s\""
                            .formatted(written, method));
        }
        if (!accepts) {
            throw new QuorateException(
                    ErrorCode.DATATYPE_MISMATCH,
                    "operator class \"%s\" does not accept data type %s"
                            .formatted(written, type.withTypmod(-1).format()));
        }
    }

    /// The default class of a type is named after it. Null for an unknown class.
    private static @Nullable SqlType inputType(String name) {
        SqlType type =
                Types.byNameWithExtensions(
                        switch (name) {
                            case "text_pattern_ops", "varchar_pattern_ops", "varchar_ops" -> "text";
                            case "bpchar_pattern_ops" -> "bpchar";
                            case "citext_pattern_ops" -> "citext";
                            case "cidr_ops" -> "inet";
                            case "hash_ltree_ops" -> "ltree";
                            case "btree_hstore_ops", "hash_hstore_ops" -> "hstore";
                            default -> name.replaceFirst("_ops$", "");
                        });
        return type != null && name.endsWith("_ops") && Datums.isComparable(type) ? type : null;
    }
}
