package io.quorate.server.migrate;

import io.quorate.server.migrate.side.DatabaseSetting;
import io.quorate.server.migrate.side.Dump;
import java.io.IOException;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/// Compares the roles and the schemas of both sides, and reports each difference under the name by which it can be accepted.
final class Definitions {
    private final Move move;
    private final boolean isStrict;
    private final boolean acceptsSchemaChange;
    private final Set<Difference> reported = new HashSet<>();
    private final Set<String> different = new TreeSet<>();

    private Definitions(Move move, boolean isStrict, boolean acceptsSchemaChange) {
        this.move = move;
        this.isStrict = isStrict;
        this.acceptsSchemaChange = acceptsSchemaChange;
    }

    /// Fails for every difference that is not accepted by name.
    static Definitions strict(Move move) {
        return new Definitions(move, true, false);
    }

    /// Only warns of tolerable differences if `verify` has never run, so that a script of `start` and `finish` needs no `--accept`.
    static Definitions forFinish(Move move, boolean acceptsSchemaChange) throws SQLException {
        boolean isStrict =
                move.isStandby()
                        || DatabaseSetting.STRICT.read(move.to(), move.target().database()) != null;
        return new Definitions(move, isStrict, acceptsSchemaChange);
    }

    /// Returns the source's schema, to which the result applies.
    Dump requireEqual() throws SQLException, IOException, InterruptedException {
        move.out().accept("Comparing the roles and the schemas");
        SchemaComparison schemas = new SchemaComparison(move);
        RoleComparison.run(move, acceptsSchemaChange, this::report);
        schemas.run(acceptsSchemaChange).forEach(this::report);
        requireNoDifference();
        return schemas.source();
    }

    /// Fails if roles or the source's schema have changed since [#requireEqual]. No lock keeps them from that.
    void requireUnchanged(Dump schema) throws SQLException, IOException, InterruptedException {
        if (!move.source().schema().digest().equals(schema.digest())) {
            throw new IllegalStateException("the source's schema changed during the comparison");
        }
        requireEqualRoles();
    }

    void requireEqualRoles() throws SQLException {
        RoleComparison.run(move, acceptsSchemaChange, this::report);
        requireNoDifference();
    }

    private void report(Difference difference) {
        String verdict;
        if (move.consent().objects().contains(difference.object())) {
            verdict = "Accepted";
        } else if (difference.isTolerable() && !isStrict) {
            verdict = "WARNING:";
        } else {
            verdict = "DIFFERS";
            different.add(difference.object());
        }
        if (reported.add(difference)) {
            move.out()
                    .accept(
                            "%s %s: %s"
                                    .formatted(
                                            verdict,
                                            difference.object(),
                                            difference.description()));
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
