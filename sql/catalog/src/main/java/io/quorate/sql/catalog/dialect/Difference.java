package io.quorate.sql.catalog.dialect;

/// The behaviour that depends on a database's [PostgresVersion] or [ValuesVersion], each with the release of PostgreSQL that
/// introduced it. Code asks for one of these, and never compares versions.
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

    /// The action RESTRICT fails with 23001 instead of 23503.
    RESTRICT_VIOLATION(18),

    /// A partitioned table cannot be unlogged.
    LOGGED_PARTITIONED_TABLES(18),

    /// A bound cursor of PL/pgSQL gets a generated name instead of that of its variable.
    GENERATED_CURSOR_NAMES(16),

    /// A deferred trigger runs as the role that was current when its event was queued.
    QUEUED_TRIGGER_ROLE(18),

    /// `width_bucket` of floats keeps a value next to the upper bound in the last bucket.
    CLAMPED_BUCKETS(16, Follows.VALUES),

    /// The function `unaccent` replaces more characters.
    NEWER_UNACCENT(18, Follows.VALUES),

    /// The quarter of a negative interval counts down from -1.
    NEGATIVE_QUARTERS(18, Follows.VALUES),

    /// A `numeric` power with a whole exponent has 16 significant digits, instead of 16 decimal places.
    SIGNIFICANT_POWERS(16, Follows.VALUES),

    /// `date_trunc` with a named time zone is immutable.
    IMMUTABLE_ZONED_TRUNC(16, Follows.VALUES),

    /// JSON_VALUE, JSON_QUERY and JSON_EXISTS are immutable whatever type they return.
    IMMUTABLE_JSON_SEARCHES(17, Follows.VALUES),

    /// Regular expressions have Unicode's classes under the locales of the provider `builtin`.
    BUILTIN_LOCALE_CLASSES(17, Follows.VALUES),

    /// Text search has the Snowball algorithms of February 2025, and the newer rules of `unaccent`
    /// and `ts_headline`.
    NEWER_STEMS(18, Follows.VALUES),

    /// The abbreviations of the session's time zone come before the standard ones in input.
    OWN_ZONE_ABBREVIATIONS(18, Follows.VALUES),

    /// A cast of a JSON null to a number or boolean gives NULL.
    JSON_NULL_CASTS(18, Follows.VALUES),

    /// A line `\.` in the middle of CSV input is a row.
    CSV_WITHOUT_END_MARKER(18, Follows.VALUES),
    ;

    /// Which version of a database decides.
    private enum Follows {
        PRESENTED,
        VALUES
    }

    private final int since;
    private final Follows follows;

    Difference(int since) {
        this(since, Follows.PRESENTED);
    }

    Difference(int since, Follows follows) {
        this.since = since;
        this.follows = follows;
    }

    int since() {
        return since;
    }

    /// Whether it follows the [ValuesVersion], and not the [PostgresVersion].
    public boolean isOfValues() {
        return follows == Follows.VALUES;
    }
}
