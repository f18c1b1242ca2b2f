package io.quorate.tools.bank;

import io.quorate.tools.bank.TransferLog.Fate;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// One client of the bank: moves money until the run is over, and notes what it was told. An outcome
/// that is unknown then is left to the judge.
final class TransferWorker implements Runnable {
    private static final long AMOUNT_MAX = 20;

    private final int number;
    private final Bank bank;
    private final Pools pools;
    private final TransferLog log;
    private final Settlement settlement;
    private final Tally tally;
    private final Findings unexpected;
    private final RunClock clock;
    private long nextId;

    /// @param error what ended it; null if it was acknowledged
    private record Attempt(Fate fate, @Nullable SQLException error) {}

    TransferWorker(
            int number,
            Bank bank,
            Pools pools,
            TransferLog log,
            Tally tally,
            Findings unexpected,
            RunClock clock) {
        this.number = number;
        this.bank = bank;
        this.pools = pools;
        this.log = log;
        this.tally = tally;
        this.unexpected = unexpected;
        this.clock = clock;
        settlement = new Settlement(bank, pools, log);
        nextId = number * Bank.IDS_PER_WORKER;
    }

    @Override
    public void run() {
        while (!clock.isOver()) {
            Transfer transfer = nextTransfer();
            Attempt attempt = attempt(transfer);
            log.record(transfer, attempt.fate());
            SQLException error = attempt.error();
            if (error == null) {
                tally.transfers.increment();
            } else if (attempt.fate() == Fate.UNKNOWN) {
                tally.unknownOutcomes.increment();
                settlement.settle(transfer, clock::isOver);
            } else {
                tally.countRetry(error);
            }
        }
    }

    private Transfer nextTransfer() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        return bank.drawTransfer(nextId++, 1 + random.nextLong(AMOUNT_MAX), random);
    }

    /// Up to COMMIT every error means that the transfer did not happen; from then on only some do. The
    /// pool rolls back what was left open, and an error of that changes no fate.
    private Attempt attempt(Transfer transfer) {
        int node = pools.pickNode(number);
        Attempt attempt = null;
        try (Connection connection = pools.connect(node)) {
            bank.transfer(connection, transfer, transfer.id() % 2 == 0);
            attempt = commit(node, connection);
            return attempt;
        } catch (SQLException e) {
            note(node, e);
            return attempt == null ? new Attempt(Fate.FAILED, e) : attempt;
        }
    }

    private Attempt commit(int node, Connection connection) {
        try {
            connection.commit();
            return new Attempt(Fate.ACKNOWLEDGED, null);
        } catch (SQLException e) {
            note(node, e);
            return new Attempt(SqlStates.isRefusedCommit(e) ? Fate.FAILED : Fate.UNKNOWN, e);
        }
    }

    private void note(int node, SQLException error) {
        if (SqlStates.isUnavailable(error)) {
            pools.avoidIfUnavailable(node, error);
        } else if (!SqlStates.isConflict(error)) {
            unexpected.add(error.getSQLState() + " " + error.getMessage());
        }
    }
}
