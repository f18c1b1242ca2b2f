package io.quorate.sql.upgrade;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor.Standard;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.ddl.recompute.Recomputation;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.parse.print.AstPrinter;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/// Converts the `RETURN` and `BEGIN ATOMIC` bodies of cluster version 3. In their text, routines,
/// types and `reg…` constants are oids, but relations and columns are names.
public final class TextBodies {
    private TextBodies() {}

    static boolean isIn(RoutineDescriptor routine) {
        return routine.body() instanceof Standard body && !body.isBound();
    }

    /// Binds the text bodies of routines. A body that does not bind becomes a quoted one, which
    /// also resolves its names at each call.
    static void convert(Collection<RoutineDescriptor> routines, CatalogSession session) {
        for (RoutineDescriptor routine : routines) {
            if (isIn(routine)) {
                RoutineDescriptor bound = bound(routine, session.changes().known(), session);
                session.changes().put(isIn(bound) ? quoted(routine, session) : bound);
            }
        }
    }

    /// Returns a routine with its text body bound to a schema. The routine is unchanged if it has
    /// no such body, or if that does not bind.
    public static RoutineDescriptor bound(
            RoutineDescriptor routine, Schema schema, CatalogSession session) {
        if (!isIn(routine)) {
            return routine;
        }
        try {
            return routine.withBody(
                    session.definitionsIn(schema)
                            .bodyOf(routine)
                            .upgraded((Standard) routine.body()));
        } catch (QuorateException error) {
            if (!Recomputation.blamesDefinition(error)) {
                throw error;
            }
            return routine;
        }
    }

    private static RoutineDescriptor quoted(RoutineDescriptor routine, CatalogSession session) {
        session.warn(
                "01000",
                "the body of %s is not valid, and is kept as a quoted body"
                        .formatted(session.described(routine)));
        // Without a search path, the text gives each name with its schema.
        String text =
                session
                        .definitions(List.of())
                        .bodyOf(routine)
                        .deparse((Standard) routine.body())
                        .stream()
                        .map(AstPrinter::statement)
                        .collect(Collectors.joining(";\n"));
        return routine.withBody(new RoutineDescriptor.Source(RoutineDescriptor.SQL, text));
    }
}
