/// The operator classes of inverted indexes, and their registry. Their terms are described in
/// docs/internals/storage-format.md.
@NullMarked
package io.quorate.sql.inverted.opclass;

import org.jspecify.annotations.NullMarked;
