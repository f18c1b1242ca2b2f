package io.quorate.sql.ddl.table;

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
import org.jspecify.annotations.Nullable;

/// Checks the operator classes of a btree's keys, and records those that are not the default. A class that does not fit
/// is only a warning, since release 0.3.0 accepted any.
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
            classes.add(classOf(element, keys.get(classes.size()).type(), session));
        }
        return index.withBtreeClasses(classes);
    }

    /// Drops the recorded classes that do not accept the types that the table's columns have now.
    static IndexDescriptor retyped(
            IndexDescriptor index, TableDescriptor table, DdlSession session) {
        List<BtreeClass> classes = new ArrayList<>();
        for (ColumnDescriptor key : table.columnsOf(index)) {
            BtreeClass old = index.btreeClass(classes.size());
            classes.add(
                    old.equals(BtreeClass.DEFAULT) || fits(old.name(), key.type(), session)
                            ? old
                            : BtreeClass.DEFAULT);
        }
        return index.withBtreeClasses(classes);
    }

    /// Drops all recorded classes, since the definition of a constraint cannot name any.
    static IndexDescriptor forConstraint(IndexDescriptor index, DdlSession session) {
        if (index.attribute(IndexAttribute.BtreeClasses.class) != null) {
            session.warn(
                    "42809", "index \"" + index.name() + "\" gets the default operator classes");
        }
        return index.withBtreeClasses(List.of());
    }

    private static BtreeClass classOf(IndexElement element, SqlType type, DdlSession session) {
        QualifiedName written = element.operatorClass();
        if (written == null || !fits(written.last(), type, session)) {
            return BtreeClass.DEFAULT;
        }
        String name = written.last();
        if (!element.operatorClassOptions().isEmpty()) {
            session.warn("22023", "operator class " + name + " has no options; they are ignored");
        }
        String usual = type.kind() == TypeKind.VARCHAR ? "text_ops" : type.name() + "_ops";
        return NEVER_DEFAULT.contains(name) || (type.kind().isString() && !name.equals(usual))
                ? new BtreeClass(name, name.endsWith("_pattern_ops") && element.collation() == null)
                : BtreeClass.DEFAULT;
    }

    /// Whether the class exists and accepts the type. Warns if not.
    private static boolean fits(String name, SqlType type, DdlSession session) {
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
        if (accepts == null) {
            session.warn(
                    "42704",
                    "operator class \"%s\" does not exist for access method \"btree\"; the default class is used"
                            .formatted(name));
            return false;
        }
        if (!accepts) {
            session.warn(
                    "42804",
                    "operator class \"%s\" does not accept data type %s; the default class is used"
                            .formatted(name, type.withTypmod(-1).format()));
        }
        return accepts;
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
                            case "btree_hstore_ops" -> "hstore";
                            default -> name.replaceFirst("_ops$", "");
                        });
        return type != null && name.endsWith("_ops") && Datums.isComparable(type) ? type : null;
    }
}
