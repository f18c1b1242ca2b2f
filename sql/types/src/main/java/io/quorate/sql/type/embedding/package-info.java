/// The values of the extension `vector`, with their forms, arithmetic and distances.
@NullMarked
package io.quorate.sql.type.embedding;

import org.jspecify.annotations.NullMarked;
