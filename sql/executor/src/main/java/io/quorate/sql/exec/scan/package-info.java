/// Operators that read rows: from tables, indexes, system views, coprocessors and stages.
@NullMarked
package io.quorate.sql.exec.scan;

import org.jspecify.annotations.NullMarked;
