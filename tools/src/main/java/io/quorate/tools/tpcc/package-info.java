/// An order-entry workload derived from the TPC-C specification, over JDBC, for Quorate and PostgreSQL alike. It has the
/// specification's tables with their foreign keys, its five transactions in its mix, and its consistency conditions.
///
/// Its figures are not TPC-C results and cannot be compared with those: clients have no keying or think time, so few
/// warehouses take all the load, and deliveries run in the client instead of being queued.
///
/// [io.quorate.tools.tpcc.Loader] fills the tables, [io.quorate.tools.tpcc.Driver] runs the clients, and
/// [io.quorate.tools.tpcc.Conditions] checks the data.
@NullMarked
package io.quorate.tools.tpcc;

import org.jspecify.annotations.NullMarked;
