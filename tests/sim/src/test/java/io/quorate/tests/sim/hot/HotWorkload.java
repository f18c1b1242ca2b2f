package io.quorate.tests.sim.hot;

import io.quorate.sql.feed.PgOutputReader.Message;
import java.util.List;
import java.util.function.Function;

/// Transactions on the table `hot`, whose rows [#FIRST] and [#LAST] are in most of them.
interface HotWorkload {
    int FIRST = 10;
    int MIDDLE = 50;
    int LAST = 90;

    /// The statements that create and fill the tables.
    List<String> schema();

    /// The tables that may be split. Each has an integer primary key.
    List<String> tables();

    /// Whether all transactions lock rows in one order, so that none may get a deadlock error.
    boolean locksInOrder();

    /// Draws the next transaction.
    void plan(Attempt attempt);

    /// Checks the final rows, and every claim against them.
    ///
    /// @param query runs a query on the idle cluster
    void judge(Function<String, List<List<String>>> query);

    /// Checks the changes of `hot` that the feed has, by transaction. Called after [#judge].
    void judgeFeed(List<List<Message>> transactions);
}
