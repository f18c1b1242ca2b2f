package io.quorate.sql.catalog.builtin;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.inverted.OperatorClass;
import io.quorate.sql.inverted.opclass.GistClass;
import io.quorate.sql.inverted.opclass.OperatorClasses;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.cast.Casts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The operator classes of inverted and vector indexes that a database has: the built-in ones, and those of its extensions.
public final class InstalledClasses {
    private InstalledClasses() {}

    /// One for each column; none for an ordered index.
    public static List<OperatorClass> of(IndexDescriptor index) {
        IndexAttribute.Using using = index.attribute(IndexAttribute.Using.class);
        if (using == null) {
            return List.of();
        }
        List<OperatorClass> classes = new ArrayList<>(using.classes().size());
        for (IndexAttribute.ColumnClass each : using.classes()) {
            classes.add(
                    Check.present(
                            OperatorClasses.named(using.method(), each.name()),
                            "a stored operator class exists"));
        }
        return classes;
    }

    public static List<OperatorClass> all(Schema schema) {
        return OperatorClasses.all().stream()
                .filter(each -> schemaOf(each, schema) != null)
                .toList();
    }

    /// Null for a built-in class, and if the extension is not installed.
    public static DatabaseDescriptor.@Nullable Extension extensionOf(
            OperatorClass operatorClass, Schema schema) {
        String name = operatorClass.extension();
        return name == null ? null : schema.database().extension(name);
    }

    /// Null if its extension is not installed.
    public static @Nullable String schemaOf(OperatorClass operatorClass, Schema schema) {
        if (operatorClass.extension() == null) {
            return Schema.PG_CATALOG;
        }
        DatabaseDescriptor.Extension extension = extensionOf(operatorClass, schema);
        return extension == null ? null : AvailableExtension.schemaOf(extension, schema);
    }

    /// Whether its bare name finds it.
    public static boolean isVisible(
            OperatorClass operatorClass, Schema schema, List<String> searchPath) {
        String namespace = schemaOf(operatorClass, schema);
        return namespace != null
                && (namespace.equals(Schema.PG_CATALOG) || searchPath.contains(namespace));
    }

    /// The default class of the type itself, or else of one that it is binary coercible to, a preferred type first.
    public static @Nullable OperatorClass defaultFor(String method, SqlType type, Schema schema) {
        return all(schema).stream()
                .filter(each -> each.isDefault() && each.method().equals(method))
                .filter(each -> Casts.isBinaryCoercible(type, each.inputType()))
                .min(
                        Comparator.comparing(
                                        (OperatorClass each) -> !each.inputType().sameTypeAs(type))
                                .thenComparing(each -> !each.inputType().preferred()))
                .orElse(null);
    }

    public static boolean has(GistClass operatorClass, Schema schema) {
        return !operatorClass.isOfExtension()
                || schema.database().extension(AvailableExtension.BTREE_GIST.sqlName()) != null;
    }
}
