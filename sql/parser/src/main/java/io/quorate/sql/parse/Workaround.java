package io.quorate.sql.parse;

import io.quorate.common.error.QuorateException;
import java.util.regex.Pattern;

/// What to do instead of a large feature that Quorate lacks. The feature's errors have it as their hint.
public enum Workaround {
    XA(
            "statement PREPARE TRANSACTION",
            "Make Quorate the only or the last resource of the transaction, which commits in one phase. Or write the other resource's work to an outbox table in the same transaction."),
    XML(
            "function (xml\\w+|xpath(_exists)?|(cursor|database|query|schema|table)_to_xml\\w*)|extension xml2",
            "Build and search XML in the application; columns of type xml can store it. For queries inside documents, use jsonb."),
    POSTGIS(
            "extension postgis\\w*|type (geometry|geography)|function (st|postgis)_\\w+",
            "PostGIS is not available. Store coordinates in numeric columns, or shapes as GeoJSON in jsonb. Narrow a search by an indexed bounding box, and compute the rest in the application."),
    FOREIGN_TABLES(
            "statement (IMPORT|(CREATE|ALTER|DROP) (FOREIGN|SERVER|USER).*)|extension (\\w+_fdw|dblink)",
            "Copy the other server's tables with CREATE SUBSCRIPTION, or a file with COPY FROM STDIN. PostgreSQL's postgres_fdw can also read Quorate's tables."),
    EVENT_TRIGGERS(
            "statement (CREATE|ALTER|DROP) EVENT.*",
            "Run such work as a step of your migrations. To follow schema changes, read the audit log, or poll the catalogs.");

    private final Pattern subjects;
    private final String hint;

    /// @param subjects matches a kind and a name, such as `type geometry`
    Workaround(String subjects, String hint) {
        this.subjects = Pattern.compile(subjects);
        this.hint = hint;
    }

    /// Returns the error with the hint of the feature that its subject belongs to, if there is one.
    ///
    /// @param kind `statement`, `function`, `type` or `extension`
    /// @param name of an object without its schema, or the first words of a statement
    public static QuorateException suggest(QuorateException error, String kind, String name) {
        for (Workaround each : values()) {
            if (each.subjects.matcher(kind + " " + name).matches()) {
                return error.withHint(each.hint);
            }
        }
        return error;
    }
}
