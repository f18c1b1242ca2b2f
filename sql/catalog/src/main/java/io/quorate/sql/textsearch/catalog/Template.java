package io.quorate.sql.textsearch.catalog;

import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.textsearch.Dictionary;
import java.util.Locale;

/// The templates of the dictionaries that exist. They only fill `pg_ts_template`: no dictionary can be created.
public enum Template {
    SIMPLE(3727, 3725, "simple dictionary: just lower case and check for stopword"),
    SNOWBALL(13_150, 13_148, "snowball stemmer"),
    /// The catalog lists no functions for it.
    UNACCENT(AvailableExtension.UNACCENT_TEMPLATE_OID, 0, "");

    private final long oid;
    private final long initFunction;
    private final String description;

    Template(long oid, long initFunction, String description) {
        this.oid = oid;
        this.initFunction = initFunction;
        this.description = description;
    }

    public static Template of(Dictionary dictionary) {
        return switch (dictionary) {
            case Dictionary.Simple _ -> SIMPLE;
            case Dictionary.Snowball _ -> SNOWBALL;
            case Dictionary.Unaccenting _ -> UNACCENT;
        };
    }

    public long oid() {
        return oid;
    }

    public long initFunction() {
        return initFunction;
    }

    public long lexizeFunction() {
        return initFunction == 0 ? 0 : initFunction + 1;
    }

    TextSearchObject in(String schema) {
        return new TextSearchObject(
                TextSearchKind.TEMPLATE, oid, schema, name().toLowerCase(Locale.ROOT), description);
    }

    String description() {
        return description;
    }
}
