/// `ts_headline`: chooses the passages of a document that match a query, and highlights the matches.
@NullMarked
package io.quorate.sql.textsearch.headline;

import org.jspecify.annotations.NullMarked;
