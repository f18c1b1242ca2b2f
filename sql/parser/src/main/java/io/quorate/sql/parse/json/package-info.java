/// The grammar of SQL/JSON.
@NullMarked
package io.quorate.sql.parse.json;

import org.jspecify.annotations.NullMarked;
