/// Binds INSERT, UPDATE, DELETE and MERGE.
@NullMarked
package io.quorate.sql.bind.dml;

import org.jspecify.annotations.NullMarked;
