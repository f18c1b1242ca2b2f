/// Collations, how an expression derives its own, and the ICU sort keys that put text in linguistic order.
///
/// Every collation is deterministic: two strings are equal only if their bytes are. So equality, hashing and uniqueness
/// ignore collations, and only order and case mapping use them.
@NullMarked
package io.quorate.sql.type.collation;

import org.jspecify.annotations.NullMarked;
