/// Runs the maintenance of vector indexes: in the background, at the end of a build, and for VACUUM.
/// Slows down the writers of an index whose maintenance lags.
@NullMarked
package io.quorate.sql.ddl.vector;

import org.jspecify.annotations.NullMarked;
