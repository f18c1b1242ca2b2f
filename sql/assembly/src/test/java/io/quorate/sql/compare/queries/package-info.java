/// Generators of queries and expressions, and the tests that compare their answers.
@NullMarked
package io.quorate.sql.compare.queries;

import org.jspecify.annotations.NullMarked;
