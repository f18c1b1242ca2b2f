package io.quorate.sql.system.pgcatalog;

import static io.quorate.sql.catalog.Schema.PG_CATALOG;

import io.quorate.common.check.Check;
import io.quorate.sql.access.Acls;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.textsearch.BuiltIns;
import io.quorate.sql.textsearch.Configuration;
import io.quorate.sql.textsearch.Dictionary;
import io.quorate.sql.textsearch.catalog.Template;
import io.quorate.sql.textsearch.catalog.TextSearchCatalog;
import io.quorate.sql.textsearch.catalog.TextSearchKind;
import io.quorate.sql.textsearch.catalog.TextSearchObject;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `pg_ts_config` and the other catalogs of text search, and the names of their objects.
public final class TextSearchFamily {
    private TextSearchFamily() {}

    public static void register(Contents contents) {
        contents.ofSchema(PG_CATALOG, "pg_ts_config", TextSearchFamily::configurations);
        contents.ofSchema(PG_CATALOG, "pg_ts_config_map", TextSearchFamily::mappings);
        contents.ofSchema(PG_CATALOG, "pg_ts_dict", TextSearchFamily::dictionaries);
        contents.ofSchema(PG_CATALOG, "pg_ts_parser", (_, rows) -> parser(rows));
        contents.ofSchema(PG_CATALOG, "pg_ts_template", TextSearchFamily::templates);
    }

    /// Null if there is no such object.
    public static @Nullable Boolean isVisible(CatalogNames names, TextSearchKind kind, long oid) {
        TextSearchCatalog catalog = new TextSearchCatalog(names.schema());
        TextSearchObject object = catalog.byOid(kind, oid);
        return object == null ? null : (Boolean) catalog.isVisible(object, names.searchPath());
    }

    static @Nullable String nameOf(CatalogNames names, TextSearchKind kind, long oid) {
        TextSearchCatalog catalog = new TextSearchCatalog(names.schema());
        TextSearchObject object = catalog.byOid(kind, oid);
        if (object == null) {
            return null;
        }
        return catalog.isVisible(object, names.searchPath())
                ? Identifiers.quote(object.name())
                : Identifiers.quote(List.of(object.schema(), object.name()));
    }

    static @Nullable Long oidOf(CatalogNames names, TextSearchKind kind, String name) {
        TextSearchObject object =
                new TextSearchCatalog(names.schema())
                        .find(kind, CatalogNames.parts(name), names.searchPath());
        return object == null ? null : (Long) object.oid();
    }

    private static void configurations(Schema schema, RowSet rows) {
        for (TextSearchObject each : objects(schema, TextSearchKind.CONFIGURATION)) {
            row(rows, "cfg", each, schema)
                    .set("cfgowner", Acls.owner(schema, each.oid()))
                    .set("cfgparser", BuiltIns.PARSER_OID);
        }
    }

    private static void mappings(Schema schema, RowSet rows) {
        for (TextSearchObject each : objects(schema, TextSearchKind.CONFIGURATION)) {
            Configuration configuration =
                    Check.present(
                            new TextSearchCatalog(schema).configuration(each.oid()),
                            "it is listed");
            configuration
                    .mappings()
                    .forEach((type, dictionaries) -> {
                        for (int i = 0; i < dictionaries.size(); i++) {
                            rows.row()
                                    .set("mapcfg", each.oid())
                                    .set("maptokentype", type.id())
                                    .set("mapseqno", i + 1)
                                    .set("mapdict", dictionaries.get(i).oid());
                        }
                    });
        }
    }

    private static void dictionaries(Schema schema, RowSet rows) {
        for (TextSearchObject each : objects(schema, TextSearchKind.DICTIONARY)) {
            Dictionary dictionary = Check.present(BuiltIns.dictionary(each.oid()), "it is listed");
            row(rows, "dict", each, schema)
                    .set("dictowner", Oids.SUPERUSER)
                    .set("dicttemplate", Template.of(dictionary).oid())
                    .set("dictinitoption", options(dictionary));
        }
    }

    private static @Nullable String options(Dictionary dictionary) {
        return switch (dictionary) {
            case Dictionary.Simple _ -> null;
            case Dictionary.Unaccenting _ -> "rules = 'unaccent'";
            case Dictionary.Snowball snowball -> {
                String language = "'" + snowball.language().sqlName() + "'";
                yield "language = "
                        + language
                        + (snowball.hasStopWords() ? ", stopwords = " + language : "");
            }
        };
    }

    private static void parser(RowSet rows) {
        rows.row()
                .set("oid", BuiltIns.PARSER_OID)
                .set("prsname", BuiltIns.PARSER_NAME)
                .set("prsnamespace", Oids.PG_CATALOG)
                .set("prsstart", 3717)
                .set("prstoken", 3718)
                .set("prsend", 3719)
                .set("prsheadline", 3720)
                .set("prslextype", 3721);
    }

    private static void templates(Schema schema, RowSet rows) {
        for (Template template : Template.values()) {
            TextSearchObject object =
                    new TextSearchCatalog(schema).byOid(TextSearchKind.TEMPLATE, template.oid());
            if (object != null) {
                row(rows, "tmpl", object, schema)
                        .set("tmplinit", template.initFunction())
                        .set("tmpllexize", template.lexizeFunction());
            }
        }
    }

    private static List<TextSearchObject> objects(Schema schema, TextSearchKind kind) {
        return new TextSearchCatalog(schema).all(kind);
    }

    private static RowSet.Row row(
            RowSet rows, String prefix, TextSearchObject object, Schema schema) {
        return rows.row()
                .set("oid", object.oid())
                .set(prefix + "name", object.name())
                .set(prefix + "namespace", Oids.schema(schema, object.schema()));
    }
}
