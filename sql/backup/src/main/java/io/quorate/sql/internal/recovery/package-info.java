/// Names and checks the tables of a cluster that is recovered after it lost its majority.
@NullMarked
package io.quorate.sql.internal.recovery;

import org.jspecify.annotations.NullMarked;
