package io.quorate.sql.textsearch;

/// The edition of the stemmers and stop words that a database has. Its vectors and indexes hold
/// their results.
///
/// @param hasNewerStems whether the algorithms are those of PostgreSQL 18
/// @param isExact whether Nepali and Turkish have PostgreSQL's stop words instead of Lucene's, and
///     Yiddish, whose stems differ from PostgreSQL's, is refused
public record Stemming(boolean hasNewerStems, boolean isExact) {
    /// That of a database from before cluster version 6.
    public static final Stemming FIRST = new Stemming(false, false);
}
