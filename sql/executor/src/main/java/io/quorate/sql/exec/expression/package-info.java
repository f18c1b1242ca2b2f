/// Compiles expressions to closures, evaluates subqueries, and folds constants.
@NullMarked
package io.quorate.sql.exec.expression;

import org.jspecify.annotations.NullMarked;
