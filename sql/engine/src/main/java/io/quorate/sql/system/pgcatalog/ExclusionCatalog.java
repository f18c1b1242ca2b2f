package io.quorate.sql.system.pgcatalog;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.builtin.InstalledClasses;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.function.resolve.Operators;
import io.quorate.sql.inverted.opclass.GistClass;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.system.view.RowSet;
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
            oids.add((long) operators.resolve(exclusion.operator(i), type, type).operator().oid());
        }
        return SqlArray.of(SqlType.OID, oids);
    }

    static long gistClass(ColumnDescriptor column) {
        return Check.present(GistClass.of(column.type()), "the type has a GiST class").oid();
    }

    /// Those of `btree_gist` are listed in `pg_catalog`, where `pg_dump` does not take them for a user's.
    static void classes(Schema schema, RowSet rows) {
        for (GistClass each : installed(schema)) {
            rows.row()
                    .set("oid", each.oid())
                    .set("opcmethod", AccessMethods.GIST)
                    .set("opcname", each.name())
                    .set("opcnamespace", Oids.PG_CATALOG)
                    .set("opcowner", Oids.SUPERUSER)
                    .set("opcfamily", each.family())
                    .set("opcintype", each.inputType())
                    .set("opcdefault", true);
        }
    }

    static void families(Schema schema, RowSet rows) {
        for (GistClass each : installed(schema)) {
            rows.row()
                    .set("oid", each.family())
                    .set("opfmethod", AccessMethods.GIST)
                    .set("opfname", each.name())
                    .set("opfnamespace", Oids.PG_CATALOG)
                    .set("opfowner", Oids.SUPERUSER);
        }
    }

    private static List<GistClass> installed(Schema schema) {
        return GistClass.ALL.stream().filter(each -> InstalledClasses.has(each, schema)).toList();
    }
}
