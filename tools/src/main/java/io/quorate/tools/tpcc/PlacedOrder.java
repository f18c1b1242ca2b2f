package io.quorate.tools.tpcc;

/// An order whose commit the server acknowledged.
public record PlacedOrder(int warehouse, int district, int id, int customer, int lines) {}
