/// Parses PL/pgSQL into a [Program]. Variables are resolved to slots here; the SQL inside is parsed, but not bound.
@NullMarked
package io.quorate.sql.plpgsql.syntax;

import org.jspecify.annotations.NullMarked;
