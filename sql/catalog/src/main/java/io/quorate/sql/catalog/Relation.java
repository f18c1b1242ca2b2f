package io.quorate.sql.catalog;

import io.quorate.sql.catalog.part.RelationColumn;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;

/// What can stand in FROM under a name of its own.
public sealed interface Relation permits TableDescriptor, ViewDescriptor, SystemView {
    /// `pg_class.oid`.
    long oid();

    String schema();

    String name();

    /// As messages call it: `table`, `view`.
    String kind();

    /// The columns that users see, in order.
    List<? extends RelationColumn> columns();

    /// The composite type of its rows, which has its oid and name. [Schema#rowTypeOf] tells whether SQL knows that type.
    default TypeDescriptor.CompositeType rowType() {
        List<SqlType.Field> fields = new ArrayList<>();
        List<TypeDescriptor.FieldDomain> domains = new ArrayList<>();
        for (RelationColumn column : columns()) {
            fields.add(new SqlType.Field(fields.size() + 1, column.name(), column.type()));
            if (column.domain() != 0) {
                domains.add(new TypeDescriptor.FieldDomain(fields.size(), column.domain()));
            }
        }
        return new TypeDescriptor.CompositeType(
                oid(),
                oid() + TableDescriptor.ARRAY_OID_OFFSET,
                schema(),
                name(),
                fields,
                fields.size() + 1,
                oid(),
                domains);
    }

    /// Whether it was declared with PARTITION BY.
    default boolean isPartitioned() {
        return false;
    }
}
