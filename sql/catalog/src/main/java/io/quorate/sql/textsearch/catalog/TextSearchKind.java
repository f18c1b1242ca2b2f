package io.quorate.sql.textsearch.catalog;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.part.CommentTarget;
import java.util.List;
import java.util.Locale;

/// The kinds of text search object.
public enum TextSearchKind {
    CONFIGURATION("pg_ts_config", CommentTarget.SEARCH_CONFIGURATION),
    DICTIONARY("pg_ts_dict", 3600),
    PARSER("pg_ts_parser", 3601),
    TEMPLATE("pg_ts_template", 3764);

    private final String catalog;
    private final long catalogOid;

    TextSearchKind(String catalog, long catalogOid) {
        this.catalog = catalog;
        this.catalogOid = catalogOid;
    }

    /// The system catalog that lists them.
    public String catalog() {
        return catalog;
    }

    public long catalogOid() {
        return catalogOid;
    }

    /// As messages call it.
    public String noun() {
        return "text search " + name().toLowerCase(Locale.ROOT);
    }

    public QuorateException missing(List<String> name) {
        return new QuorateException(
                ErrorCode.UNDEFINED_OBJECT,
                noun() + " \"" + String.join(".", name) + "\" does not exist");
    }
}
