/// What an inverted index knows about a type: how a value becomes terms, and a condition a query over terms.
///
/// A term is a string of bytes. Terms are stored, so the terms of a value never change between releases, and depend
/// on no setting. This package knows neither the catalog nor keys.
@NullMarked
package io.quorate.sql.inverted;

import org.jspecify.annotations.NullMarked;
