/// The values of text search: documents ([TsVector]) and queries ([TsQuery]), their text and binary forms, and
/// matching. Nothing here depends on a configuration.
///
/// A query may be as deep as it is long, so no code recurses over one: it uses [TsQuery#fold].
@NullMarked
package io.quorate.sql.type.textsearch;

import org.jspecify.annotations.NullMarked;
