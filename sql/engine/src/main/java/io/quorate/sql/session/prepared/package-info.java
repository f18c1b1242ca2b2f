/// Prepared statements: how they are planned and authorized, found in the plan cache, named, and paid for.
@NullMarked
package io.quorate.sql.session.prepared;

import org.jspecify.annotations.NullMarked;
