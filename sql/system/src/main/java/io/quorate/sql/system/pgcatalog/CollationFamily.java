package io.quorate.sql.system.pgcatalog;

import io.quorate.sql.catalog.CollationDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.IcuLocale;
import org.jspecify.annotations.Nullable;

/// pg_collation, and the collations that other catalogs refer to.
public final class CollationFamily {
    private static final int UTF8 = 6;

    private CollationFamily() {}

    public static void register(Contents contents) {
        contents.ofSchema(Schema.PG_CATALOG, "pg_collation", CollationFamily::collations);
        contents.ofSchema(Oids.INFORMATION_SCHEMA, "collations", CollationFamily::standard);
        contents.ofSchema(
                Oids.INFORMATION_SCHEMA,
                "collation_character_set_applicability",
                (schema, rows) ->
                        Collations.all(schema)
                                .forEach(each -> name(rows.row(), each).set("character_set_name", "UTF8")));
    }

    private static void collations(Schema schema, RowSet rows) {
        for (CollationDescriptor collation :
                rows.subjects()
                        .select(
                                () -> Collations.all(schema),
                                oid -> Collations.byOid(oid, schema))) {
            boolean isDefault = collation.oid() == Collation.DEFAULT.oid();
            String libcLocale = collation.isIcu() || isDefault ? null : collation.locale();
            String icuName = collation.isIcu() ? collation.locale() : null;
            boolean isForAnyEncoding =
                    collation.isIcu() || Collations.isOlderName(collation.name());
            rows.row()
                    .set("oid", collation.oid())
                    .set("collname", collation.name())
                    .set("collnamespace", Oids.schema(schema, collation.schema()))
                    .set(
                            "collowner",
                            collation.isPredefined()
                                    ? Oids.SUPERUSER
                                    : RoleFamily.owner(schema, collation.oid()))
                    .set("collprovider", collation.isIcu() ? "i" : isDefault ? "d" : "c")
                    .set("collisdeterministic", !collation.isNondeterministic())
                    .set("collencoding", isForAnyEncoding ? -1 : UTF8)
                    .set("collcollate", libcLocale)
                    .set("collctype", libcLocale)
                    .set("colliculocale", icuName)
                    .set("colllocale", withoutRules(icuName))
                    .set("collicurules", rulesOf(icuName))
                    .set("collversion", version(collation));
        }
    }

    public static @Nullable String withoutRules(@Nullable String icuName) {
        return icuName == null ? null : icuName.split(IcuLocale.RULES, 2)[0];
    }

    /// The tailoring rules in the name of an ICU locale; null if it has none.
    public static @Nullable String rulesOf(@Nullable String icuName) {
        return icuName != null && icuName.contains(IcuLocale.RULES)
                ? icuName.split(IcuLocale.RULES, 2)[1]
                : null;
    }

    private static void standard(Schema schema, RowSet rows) {
        for (CollationDescriptor collation : Collations.all(schema)) {
            name(rows.row(), collation).set("pad_attribute", "NO PAD");
        }
    }

    /// Null for the order of code points.
    public static @Nullable String version(CollationDescriptor collation) {
        return collation.collation().locale() != null ? IcuLocale.VERSION : null;
    }

    /// Fills in the columns by which `information_schema` names a collation, unless it is the default.
    public static void setName(RowSet.Row row, @Nullable Collation collation, Schema schema) {
        if (collation != null) {
            name(row, Collations.describe(collation, schema));
        }
    }

    private static RowSet.Row name(RowSet.Row row, CollationDescriptor collation) {
        return row.setDatabase("collation_catalog")
                .set("collation_schema", collation.schema())
                .set("collation_name", collation.name());
    }

    /// @param ofType the oid to use if there is no collation
    static long oid(@Nullable Collation collation, long ofType) {
        return collation == null ? ofType : Collations.oidOf(collation);
    }
}
