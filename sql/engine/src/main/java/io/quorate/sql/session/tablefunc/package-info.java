/// The functions of the extension `tablefunc`, which arrange the rows of queries as pivot tables and trees.
@NullMarked
package io.quorate.sql.session.tablefunc;

import org.jspecify.annotations.NullMarked;
