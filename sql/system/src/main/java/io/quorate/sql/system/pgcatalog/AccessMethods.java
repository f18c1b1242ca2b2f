package io.quorate.sql.system.pgcatalog;

import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.builtin.InstalledClasses;
import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.inverted.OperatorClass;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// How the catalogs show the access method of an index, its options, and the operator classes of inverted and vector indexes.
final class AccessMethods {
    private static final int NETWORK_FAMILY = 3_550;

    /// The families of the built-in classes, by class. That of an extension has the oid of its class.
    private static final Map<Integer, Integer> FAMILIES =
            Map.of(
                    10_064,
                    2_745,
                    10_072,
                    3_655,
                    10_073,
                    3_659,
                    10_090,
                    4_036,
                    10_091,
                    4_037,
                    10_017,
                    NETWORK_FAMILY,
                    10_078,
                    3_919,
                    10_082,
                    6_158);

    /// The types under which PostgreSQL lists the columns of an index, by class.
    private static final Map<String, SqlType> KEY_TYPES =
            Map.of(
                    "jsonb_ops", SqlType.TEXT,
                    "jsonb_path_ops", SqlType.INT4,
                    "tsvector_ops", SqlType.TEXT,
                    "gin_trgm_ops", SqlType.INT4,
                    "gin_hstore_ops", SqlType.TEXT);

    private AccessMethods() {}

    /// The type of an index's column in `pg_attribute`; null if it is the indexed type.
    static @Nullable SqlType keyType(IndexDescriptor index, int column, SqlType indexed) {
        ListedMethod method = ListedMethod.of(index);
        if (method != ListedMethod.GIN) {
            // A hash is an integer.
            return method == ListedMethod.HASH && column == 0 ? SqlType.INT4 : null;
        }
        return indexed.isArray()
                ? indexed.element()
                : KEY_TYPES.get(InstalledClasses.of(index).get(column).name());
    }

    /// `pg_class.reloptions`.
    static @Nullable SqlArray options(IndexDescriptor index) {
        List<String> options = optionsOf(index);
        return options.isEmpty() ? null : SqlArray.of(SqlType.TEXT, options);
    }

    /// As `name=value`.
    static List<String> optionsOf(IndexDescriptor index) {
        List<String> options = new ArrayList<>(index.options());
        if (index.hashBuckets() > 0) {
            options.add("hash_buckets=" + index.hashBuckets());
        }
        return options;
    }

    /// The WITH clause of CREATE INDEX, if it needs one.
    static String withClause(IndexDescriptor index) {
        List<String> options = optionsOf(index);
        return options.isEmpty() ? "" : " WITH" + listed(options);
    }

    /// What follows a column of that type in CREATE INDEX, unless it is the default.
    static String classClause(IndexDescriptor index, int column, SqlType type, CatalogNames names) {
        IndexAttribute.Using using = index.attribute(IndexAttribute.Using.class);
        if (using == null) {
            return btreeClassClause(index.btreeClass(column).name(), names);
        }
        Schema schema = names.schema();
        OperatorClass chosen = InstalledClasses.of(index).get(column);
        List<String> options = using.classes().get(column).options();
        if (options.isEmpty()
                && chosen.equals(InstalledClasses.defaultFor(chosen.method(), type, schema))) {
            return "";
        }
        String namespace = InstalledClasses.schemaOf(chosen, schema);
        boolean isBare =
                namespace == null || InstalledClasses.isVisible(chosen, schema, names.searchPath());
        return " "
                + (isBare ? chosen.name() : Identifiers.quote(List.of(namespace, chosen.name())))
                + (options.isEmpty() ? "" : listed(options));
    }

    private static String btreeClassClause(String name, CatalogNames names) {
        DatabaseDescriptor.Extension extension =
                name.startsWith("citext") ? names.schema().database().extension("citext") : null;
        String namespace =
                extension == null ? null : AvailableExtension.schemaOf(extension, names.schema());
        if (namespace != null && !names.searchPath().contains(namespace)) {
            return " " + Identifiers.quote(List.of(namespace, name));
        }
        return name.isEmpty() ? "" : " " + name;
    }

    /// A value is quoted unless it is a plain identifier.
    private static String listed(List<String> options) {
        return options.stream()
                .map(option -> {
                    int start = option.indexOf('=') + 1;
                    String value = option.substring(start);
                    return Identifiers.quote(value).equals(value)
                            ? option
                            : option.substring(0, start) + Identifiers.literal(value);
                })
                .collect(Collectors.joining(", ", " (", ")"));
    }

    /// The classes of extensions are listed in `pg_catalog` too, where `pg_dump` does not take them for a user's.
    static void classes(Schema schema, RowSet rows) {
        for (OperatorClass each : InstalledClasses.all(schema)) {
            rows.row()
                    .set("oid", each.oid())
                    .set("opcmethod", ListedMethod.named(each.method()).oid())
                    .set("opcname", each.name())
                    .set("opcnamespace", Oids.PG_CATALOG)
                    .set("opcowner", Oids.SUPERUSER)
                    .set("opcfamily", familyOf(each))
                    .set("opcintype", each.inputType().oid())
                    .set("opcdefault", each.isDefault());
        }
    }

    static void families(Schema schema, RowSet rows) {
        for (OperatorClass each : InstalledClasses.all(schema)) {
            rows.row()
                    .set("oid", familyOf(each))
                    .set("opfmethod", ListedMethod.named(each.method()).oid())
                    .set("opfname", familyOf(each) == NETWORK_FAMILY ? "network_ops" : each.name())
                    .set("opfnamespace", Oids.PG_CATALOG)
                    .set("opfowner", Oids.SUPERUSER);
        }
    }

    private static long familyOf(OperatorClass operatorClass) {
        return FAMILIES.getOrDefault(operatorClass.oid(), operatorClass.oid());
    }
}
