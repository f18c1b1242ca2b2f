/// The mapping of the extension `unaccent`.
@NullMarked
package io.quorate.sql.unaccent;

import org.jspecify.annotations.NullMarked;
