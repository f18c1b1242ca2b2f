package io.quorate.server.migrate;

import io.quorate.server.migrate.side.Dump;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Set;
import java.util.TreeSet;

/// Compares the roles and the schemas of both sides, and reports each difference under the name by which it can be accepted.
final class Definitions {
    private final Move move;
    private final Set<String> different = new TreeSet<>();

    Definitions(Move move) {
        this.move = move;
    }

    /// Returns the source's schema, to which the result applies.
    Dump requireEqual() throws SQLException, IOException, InterruptedException {
        move.out().accept("Comparing the roles and the schemas");
        SchemaComparison schemas = new SchemaComparison(move);
        RoleComparison.run(move, this::report);
        schemas.run(this::report);
        requireNoDifference();
        schemas.remember();
        return schemas.source();
    }

    /// Fails if roles or the source's schema have changed since [#requireEqual]. No lock keeps them from that.
    void requireUnchanged(Dump schema) throws SQLException, IOException, InterruptedException {
        if (!move.source().schema().digest().equals(schema.digest())) {
            throw new IllegalStateException("the source's schema changed during the comparison");
        }
        RoleComparison.run(move, this::report);
        requireNoDifference();
    }

    private void report(String object, String description) {
        boolean isAccepted = move.consent().objects().contains(object);
        move.out()
                .accept(
                        "%s %s: %s"
                                .formatted(
                                        isAccepted ? "Accepted" : "DIFFERS", object, description));
        if (!isAccepted) {
            different.add(object);
        }
    }

    private void requireNoDifference() {
        if (!different.isEmpty()) {
            throw new IllegalStateException(
                    "these objects or roles differ: "
                            + String.join(", ", different)
                            + "\nMake the two sides alike, or pass --accept NAME for each.");
        }
    }
}
