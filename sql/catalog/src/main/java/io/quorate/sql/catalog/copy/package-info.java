/// Copies of descriptors with other components or ids.
@NullMarked
package io.quorate.sql.catalog.copy;

import org.jspecify.annotations.NullMarked;
