package io.quorate.sql.system.pgcatalog;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.function.resolve.Operators;
import io.quorate.sql.inverted.opclass.GistClass;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How the catalogs show the operators and operator classes of exclusion constraints.
final class ExclusionCatalog {
    private ExclusionCatalog() {}

    static boolean isGist(IndexDescriptor index) {
        IndexAttribute.Exclusion exclusion = index.attribute(IndexAttribute.Exclusion.class);
        return exclusion != null && exclusion.isGist();
    }

    /// `pg_constraint.conexclop`; null for another kind of constraint.
    ///
    /// @param columns in their declared order
    static @Nullable SqlArray operators(
            IndexDescriptor index, List<ColumnDescriptor> columns, Operators operators) {
        IndexAttribute.Exclusion exclusion = index.attribute(IndexAttribute.Exclusion.class);
        if (exclusion == null) {
            return null;
        }
        List<Long> oids = new ArrayList<>();
        for (int i = 0; i < columns.size(); i++) {
            SqlType type = columns.get(i).type();
            String symbol = index.exclusionOperator(exclusion.declared().get(i));
            oids.add((long) operators.resolve(symbol, type, type).operator().oid());
        }
        return SqlArray.of(SqlType.OID, oids);
    }

    static long gistClass(ColumnDescriptor column) {
        return Check.present(GistClass.of(column.type()), "the type has a GiST class").oid();
    }
}
