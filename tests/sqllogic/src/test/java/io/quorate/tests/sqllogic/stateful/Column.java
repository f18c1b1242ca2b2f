package io.quorate.tests.sqllogic.stateful;

/// A column as PostgreSQL's catalog has it now.
record Column(String name, Family family, boolean generated, boolean inPrimaryKey) {}
