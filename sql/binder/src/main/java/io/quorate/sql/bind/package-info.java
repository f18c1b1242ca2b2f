/// From syntax to meaning, by PostgreSQL's rules: names become columns, operators and functions are
/// resolved by the types of their operands, untyped literals and parameters get their types, and wrong
/// SQL gets PostgreSQL's SQLSTATE, message and position.
///
/// [Binder] is the entry point. Each subpackage uses the later ones: `dml`, `query`, `resolve`,
/// `scope`.
@NullMarked
package io.quorate.sql.bind;

import org.jspecify.annotations.NullMarked;
