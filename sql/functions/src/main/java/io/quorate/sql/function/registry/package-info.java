/// The [Registry] of implementations by name, and the helpers that all function families share.
@NullMarked
package io.quorate.sql.function.registry;

import org.jspecify.annotations.NullMarked;
