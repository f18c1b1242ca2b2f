/// The trigrams of the extension `pg_trgm`, and the similarities that are computed from them.
@NullMarked
package io.quorate.sql.trigram;

import org.jspecify.annotations.NullMarked;
