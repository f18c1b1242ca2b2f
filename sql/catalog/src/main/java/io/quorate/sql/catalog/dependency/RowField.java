package io.quorate.sql.catalog.dependency;

import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An attribute of a composite type, or a column of a table or view.
///
/// @param domain its [declared oid][DeclaredDomains]
/// @param collation null for the default
record RowField(int number, String name, SqlType type, long domain, @Nullable Collation collation) {
    /// Lists the fields of an object's composite or row type. Other objects have none.
    static List<RowField> of(CatalogObject object, Schema schema) {
        List<RowField> fields = new ArrayList<>();
        if (object instanceof TableDescriptor table) {
            for (ColumnDescriptor each : table.visibleColumns()) {
                fields.add(
                        new RowField(
                                each.id(),
                                each.name(),
                                each.type(),
                                each.domain(),
                                each.collation()));
            }
        } else if (object instanceof ViewDescriptor view) {
            for (ViewDescriptor.ViewColumn each : view.columns()) {
                fields.add(
                        new RowField(
                                fields.size() + 1, each.name(), each.type(), 0, each.collation()));
            }
        } else if (object instanceof TypeDescriptor.CompositeType type) {
            for (SqlType.Field each : type.fields()) {
                int number = each.number();
                Collation collation = type.collationOf(number, schema);
                fields.add(
                        new RowField(
                                number,
                                each.name(),
                                each.type(),
                                type.domainOf(number),
                                collation));
            }
        }
        return fields;
    }
}
