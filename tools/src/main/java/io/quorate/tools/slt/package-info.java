/// `quorate slt`: runs sqllogictest files over JDBC and counts what passes. The format is that of
/// SQLite's sqllogictest (https://sqlite.org/sqllogictest), read as it reads it for PostgreSQL, with the
/// plain records of sqllogictest-rs, CockroachDB and DuckDB.
@NullMarked
package io.quorate.tools.slt;

import org.jspecify.annotations.NullMarked;
