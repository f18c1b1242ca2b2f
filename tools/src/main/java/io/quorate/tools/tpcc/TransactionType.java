package io.quorate.tools.tpcc;

/// The five transactions, and how many cards each has in the specification's deck of 23.
public enum TransactionType {
    NEW_ORDER("new-order", 10),
    PAYMENT("payment", 10),
    ORDER_STATUS("order-status", 1),
    DELIVERY("delivery", 1),
    STOCK_LEVEL("stock-level", 1);

    final String label;
    final int cards;

    TransactionType(String label, int cards) {
        this.label = label;
        this.cards = cards;
    }
}
