package io.quorate.sql.session.runner;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.exec.runtime.MemberLocks;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.TableKeys;
import io.quorate.sql.session.locking.PlanLocks;
import io.quorate.sql.session.transaction.TransactionState;
import java.util.HashSet;
import java.util.Set;

/// Admits the partitions of one run as [Admission] does its other tables, but each when its first row is routed there.
final class RoutedLocks implements MemberLocks {
    private final TransactionState transactions;
    private final Schema schema;
    private final PhysicalPlan plan;
    private final Set<TableKeys> admitted = new HashSet<>();
    private boolean isOutdated;

    RoutedLocks(TransactionState transactions, Schema schema, PhysicalPlan plan) {
        this.transactions = transactions;
        this.schema = schema;
        this.plan = plan;
    }

    @Override
    public void lock(PlanNode.Members members, int number) {
        TableKeys member =
                Check.present(members.tables().get(number), "the plan has the member").keys();
        if (admitted.contains(member)) {
            return;
        }
        PlanLocks.take(plan, members, number, transactions.locks());
        if (!transactions.guard().admitRouted(schema, member.reached())) {
            isOutdated = true;
            throw new QuorateException(
                    ErrorCode.NEWER_ROW,
                    "partition \""
                            + member.table().name()
                            + "\" has changed while the statement ran");
        }
        admitted.add(member);
    }

    /// Whether [#lock] has found a partition changed. The session holds its lock.
    boolean isOutdated() {
        return isOutdated;
    }
}
