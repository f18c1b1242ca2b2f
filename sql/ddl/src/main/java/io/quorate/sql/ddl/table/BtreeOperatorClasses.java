package io.quorate.sql.ddl.table;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.IndexAttribute.BtreeClass;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.schema.DdlSession;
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

/// Checks the operator classes of a btree's keys, and records those that are not the default.
final class BtreeOperatorClasses {
    private static final Set<String> NEVER_DEFAULT =
            Set.of(
                    "text_pattern_ops",
                    "varchar_pattern_ops",
                    "bpchar_pattern_ops",
                    "citext_pattern_ops",
                    "varchar_ops",
                    "cidr_ops");

    private BtreeOperatorClasses() {}

    /// @param keys the columns of the statement's elements
    static IndexDescriptor applied(
            CreateIndex statement,
            IndexDescriptor index,
            List<ColumnDescriptor> keys,
            DdlSession session) {
        if (!statement.method().equals("btree")) {
            return index;
        }
        List<BtreeClass> classes = new ArrayList<>();
        for (IndexElement element : statement.elements()) {
            classes.add(classOf(element, keys.get(classes.size()).type()));
        }
        return classes.stream().allMatch(BtreeClass.DEFAULT::equals)
                        || !session.changes().allows(ClusterFeature.BTREE_CLASSES)
                ? index
                : index.with(new IndexAttribute.BtreeClasses(classes));
    }

    /// Throws unless the recorded classes accept the types that a table's columns have now.
    static void requireTypes(TableDescriptor table) {
        for (IndexDescriptor index : table.secondary()) {
            for (int key = 0; key < index.columnIds().size(); key++) {
                if (!index.btreeClass(key).equals(BtreeClass.DEFAULT)) {
                    requireAccepts(
                            index.btreeClass(key).name(), table.columnsOf(index).get(key).type());
                }
            }
        }
    }

    private static BtreeClass classOf(IndexElement element, SqlType type) {
        QualifiedName written = element.operatorClass();
        if (written == null) {
            return BtreeClass.DEFAULT;
        }
        String name = written.last();
        requireAccepts(name, type);
        if (!element.operatorClassOptions().isEmpty()) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "operator class " + name + " has no options");
        }
        String usual = type.kind() == TypeKind.VARCHAR ? "text_ops" : type.name() + "_ops";
        return NEVER_DEFAULT.contains(name) || (type.kind().isString() && !name.equals(usual))
                ? new BtreeClass(name, name.endsWith("_pattern_ops") && element.collation() == null)
                : BtreeClass.DEFAULT;
    }

    private static void requireAccepts(String name, SqlType type) {
        boolean accepts =
                switch (name) {
                    case "array_ops" -> type.isArray();
                    case "enum_ops" -> type.kind() == TypeKind.ENUM;
                    case "range_ops" -> type.kind() == TypeKind.RANGE;
                    case "multirange_ops" -> type.kind() == TypeKind.MULTIRANGE;
                    case "record_ops", "record_image_ops" -> type.kind() == TypeKind.RECORD;
                    default -> Casts.isBinaryCoercible(type, inputType(name));
                };
        if (!accepts) {
            throw new QuorateException(
                    ErrorCode.DATATYPE_MISMATCH,
                    "operator class \"%s\" does not accept data type %s"
                            .formatted(name, type.withTypmod(-1).format()));
        }
    }

    /// The default class of a type is named after it.
    private static SqlType inputType(String name) {
        SqlType type =
                Types.byNameWithExtensions(
                        switch (name) {
                            case "text_pattern_ops", "varchar_pattern_ops", "varchar_ops" -> "text";
                            case "bpchar_pattern_ops" -> "bpchar";
                            case "citext_pattern_ops" -> "citext";
                            case "cidr_ops" -> "inet";
                            case "btree_hstore_ops" -> "hstore";
                            default -> name.replaceFirst("_ops$", "");
                        });
        if (type == null || !name.endsWith("_ops") || !Datums.isComparable(type)) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_OBJECT,
                    "operator class \"" + name + "\" does not exist for access method \"btree\"");
        }
        return type;
    }
}
