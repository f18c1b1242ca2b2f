package io.quorate.sql.catalog.dialect;

/// The behaviour that depends on a database's [PostgresVersion], each with the release of PostgreSQL that introduced it. Code
/// asks for one of these, and never compares versions.
///
/// Syntax and functions that were errors before work in every database, and need no row. The columns of the system relations
/// are listed by version in the files `*.relations`.
public enum Difference {
    /// GRANT of a role records whether the member inherits, and `pg_dumpall` reads the options and grantors of memberships.
    MEMBERSHIP_OPTIONS(16),

    /// What PostgreSQL added after 15 and Quorate lacks, such as the [MissingFeatures], fails with 0A000.
    NEWER_FEATURES(16),

    /// `pg_proc`, `pg_aggregate`, `to_regproc` and `to_regprocedure` show the functions that PostgreSQL added after 15.
    NEWER_FUNCTIONS_LISTED(16),

    /// `pg_stat_statements` also has the columns of later releases, which exporters choose by the server's version.
    NEWER_STATEMENT_COLUMNS(17),

    /// The names of SQL/JSON are keywords for the reader of a dump, so parameters with those names are quoted.
    JSON_KEYWORDS(17),

    /// `pg_subscription.substream` is a letter instead of a boolean.
    STREAMING_MODE_LETTER(16),

    /// `pgoutput` takes protocol 4, `streaming 'parallel'` and `origin`, which subscribers then send.
    PARALLEL_STREAMING(16),

    /// The catalogs list the published columns of a table even if its publication has no column list.
    PUBLISHED_COLUMNS_LISTED(16),

    /// `information_schema.check_constraints` puts no further parentheses around a condition.
    BARE_CHECK_CLAUSE(17),

    /// `pg_attribute.attstattarget` is null instead of -1 for the default.
    NULL_STATISTICS_TARGET(17),

    /// ALL PRIVILEGES on a table includes MAINTAIN, and access control lists show that the owner has it.
    MAINTAIN_IN_ALL(17),

    /// The NOT NULL of a column is a constraint with a name, and a child cannot drop an inherited one.
    NAMED_NOT_NULL(18),
    ;

    private final int since;

    Difference(int since) {
        this.since = since;
    }

    int since() {
        return since;
    }
}
