/// Runs stored code for maintenance. Stored code is an expression or query that the catalog keeps
/// for an object: an index expression, a generated column, a check, a partition key, or the query
/// of a materialized view.
@NullMarked
package io.quorate.sql.session.stored;

import org.jspecify.annotations.NullMarked;
