/// Collations, how an expression derives its own, and the ICU sort keys that put text in linguistic order.
///
/// Under a deterministic collation two strings are equal only if their bytes are, so only order and case mapping use it.
/// Under a nondeterministic one, equality, hashing and uniqueness use the sort key.
@NullMarked
package io.quorate.sql.type.collation;

import org.jspecify.annotations.NullMarked;
