package io.quorate.tests.sim.bank;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionRequest;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Statements;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.List;

/// Splits the key space and fills the accounts, before any fault.
public final class BankOpening {
    private static final long TIMEOUT_NANOS = 10_000_000_000L;

    private final Cluster.Node node;

    public BankOpening(Cluster.Node node) {
        this.node = node;
    }

    void open() {
        open(BankKeys.BORDERS);
    }

    void open(List<ByteSlice> borders) {
        borders.forEach(border -> Statements.patiently(node.env(), () -> split(border)));
        Statements.patiently(node.env(), this::fill);
    }

    public void split(ByteSlice border) {
        if (startsRegion(border)) {
            return;
        }
        RegionId region = new RegionId(node.tso().meta().allocateIds(1));
        SendResult sent =
                node.router()
                        .send(
                                border,
                                TIMEOUT_NANOS,
                                header ->
                                        new RegionRequest.Split(
                                                header, List.of(border), List.of(region)));
        if (!startsRegion(border)) {
            throw new QuorateException(ErrorCode.CANNOT_CONNECT_NOW, "no split: " + sent);
        }
    }

    private boolean startsRegion(ByteSlice border) {
        return node.router()
                .regionsOf(new KeyRange(border, border.successor()))
                .getFirst()
                .range()
                .start()
                .equals(border);
    }

    private void fill() {
        Transaction transaction = node.transactions().begin(Statements.SNAPSHOT);
        transaction.beginStatement();
        BankKeys.accounts()
                .forEach(key ->
                        transaction
                                .statement()
                                .put(key, BankKeys.number(BankKeys.OPENING_BALANCE)));
        transaction.statement().checkWrites();
        transaction.commit(Timestamp.MAX);
    }
}
