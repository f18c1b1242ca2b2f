/// The stored formats of descriptors; see `docs/internals/storage-format.md`.
@NullMarked
package io.quorate.sql.catalog.codec;

import org.jspecify.annotations.NullMarked;
