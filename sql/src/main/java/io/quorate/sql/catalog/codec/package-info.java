/// The stored formats of descriptors; see `docs/storage-format.md`.
@NullMarked
package io.quorate.sql.catalog.codec;

import org.jspecify.annotations.NullMarked;
