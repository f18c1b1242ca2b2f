package io.quorate.tests.cluster.patterns;

import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;

/// One way in which applications use a database at READ COMMITTED, without retries. PostgreSQL must run it without an error in any
/// order of events.
///
/// In the schema and the invariants, `{requests}` stands for the number of requests, and `{rounds}` for how often the maintenance
/// runs. In the maintenance, `{round}` stands for the current round, from 1.
///
/// @param schema statements that create and fill the tables
/// @param maintenance transactions that run in turn, each with its statements separated by semicolons
record ApplicationPattern(
        String name,
        String schema,
        Request request,
        List<String> maintenance,
        List<Invariant> invariants) {
    interface Request {
        void send(PatternClient client) throws SQLException;
    }

    /// Two queries that return the same value at the end.
    record Invariant(String actual, String expected, boolean holdsInPostgres) {}

    ApplicationPattern(String name, String schema, Request request) {
        this(name, schema, request, List.of(), List.of());
    }

    ApplicationPattern beside(String... transactions) {
        return new ApplicationPattern(name, schema, request, List.of(transactions), invariants);
    }

    ApplicationPattern expect(String actual, String expected) {
        return with(new Invariant(actual, expected, true));
    }

    /// Adds an invariant that PostgreSQL breaks.
    ApplicationPattern expectOfQuorate(String actual, String expected) {
        return with(new Invariant(actual, expected, false));
    }

    private ApplicationPattern with(Invariant invariant) {
        return new ApplicationPattern(
                name,
                schema,
                request,
                maintenance,
                Stream.concat(invariants.stream(), Stream.of(invariant)).toList());
    }

    @Override
    public String toString() {
        return name;
    }
}
