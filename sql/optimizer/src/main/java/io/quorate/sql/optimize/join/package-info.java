/// Join planning on logical nodes: which orders of a query's joins are valid ([JoinGraph]), which of them is
/// cheapest ([JoinOrder]), and how join keys reach the tables of a subtree ([KeyPushdown]).
@NullMarked
package io.quorate.sql.optimize.join;

import org.jspecify.annotations.NullMarked;
