/// Storage parameters: `WITH (…)`, `SET (…)` and `RESET (…)` of tables, indexes and views.
/// [StorageParameter] lists them all, [WrittenParameters] checks those of a statement, and
/// [ParameterChanges] runs SET and RESET.
@NullMarked
package io.quorate.sql.ddl.parameter;

import org.jspecify.annotations.NullMarked;
