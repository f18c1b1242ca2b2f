/// The path language of SQL/JSON: `strict $.a[*] ? (@.b > 1)`.
///
/// A [JsonPath] is a tree of [PathNode]s; [PathParser] makes it, [PathText] writes it as PostgreSQL
/// does, [PathRun] follows it through a value.
@NullMarked
package io.quorate.sql.json.path;

import org.jspecify.annotations.NullMarked;
