/// Binds SQL/JSON to calls of functions and aggregates.
@NullMarked
package io.quorate.sql.bind.json;

import org.jspecify.annotations.NullMarked;
