package io.quorate.sql.textsearch.catalog;

/// The identity of a configuration, dictionary, parser or template.
///
/// @param description the comment that a built-in one has; otherwise empty
public record TextSearchObject(
        TextSearchKind kind, long oid, String schema, String name, String description) {}
