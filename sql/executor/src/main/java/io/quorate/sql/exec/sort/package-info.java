/// Sort and top-N operators.
@NullMarked
package io.quorate.sql.exec.sort;

import org.jspecify.annotations.NullMarked;
