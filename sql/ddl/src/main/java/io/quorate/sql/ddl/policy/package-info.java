/// Row-level security: the statements that change policies, and what other schema changes do to them.
@NullMarked
package io.quorate.sql.ddl.policy;

import org.jspecify.annotations.NullMarked;
