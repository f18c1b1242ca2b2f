/// Physical operators: for each way to compute a logical node, what it requires of its inputs, what it costs
/// and which plan node it becomes. [Implementations] lists the candidates; Volcano chooses among them.
@NullMarked
package io.quorate.sql.optimize.physical;

import org.jspecify.annotations.NullMarked;
