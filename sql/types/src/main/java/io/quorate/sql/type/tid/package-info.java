/// The positions by which clients know values of `tid`.
@NullMarked
package io.quorate.sql.type.tid;

import org.jspecify.annotations.NullMarked;
