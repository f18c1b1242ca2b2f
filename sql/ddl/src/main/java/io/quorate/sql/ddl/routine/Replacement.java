package io.quorate.sql.ddl.routine;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor.Parameter;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.dependency.DependencyGraph;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.schema.CatalogSession;

/// What CREATE OR REPLACE must keep, so that stored calls stay valid.
final class Replacement {
    private Replacement() {}

    static void check(RoutineDescriptor old, RoutineDescriptor made, CatalogSession session) {
        if (old.kind() != made.kind()) {
            String kind =
                    old.kind() == RoutineDescriptor.Kind.AGGREGATE
                            ? "an aggregate function"
                            : "a " + old.kind().noun();
            throw new QuorateException(ErrorCode.WRONG_OBJECT_TYPE, "cannot change routine kind")
                    .withDetail("\"" + old.name() + "\" is " + kind + ".");
        }
        Schema schema = session.changes().known();
        String hint =
                "Use DROP "
                        + old.kind()
                        + " "
                        + RoutineTypes.signature(old, schema, session.searchPath())
                        + " first.";
        if (old.typeOid() != made.typeOid() || old.returnsSet() != made.returnsSet()) {
            throw RoutineBuilder.invalid(
                            old.kind() == RoutineDescriptor.Kind.PROCEDURE
                                    ? "cannot change whether a procedure has output parameters"
                                    : "cannot change return type of existing function")
                    .withHint(hint);
        }
        if (!RoutineTypes.result(old, schema, type -> type)
                .equals(RoutineTypes.result(made, schema, type -> type))) {
            throw RoutineBuilder.invalid("cannot change return type of existing function")
                    .withDetail("Row type defined by OUT parameters is different.")
                    .withHint(hint);
        }
        for (int i = 0; i < old.inputs().size(); i++) {
            Parameter before = old.inputs().get(i);
            Parameter after = made.inputs().get(i);
            if (!before.name().isEmpty() && !before.name().equals(after.name())) {
                throw RoutineBuilder.invalid(
                                "cannot change name of input parameter \"" + before.name() + "\"")
                        .withHint(hint);
            }
            if (before.defaultSql() != null && after.defaultSql() == null) {
                throw RoutineBuilder.invalid(
                                "cannot remove parameter defaults from existing function")
                        .withHint(hint);
            }
        }
        // Stored calls are arranged again each time that they are bound.
        if (old.isVariadic() != made.isVariadic()
                && !new DependencyGraph(session.changes().known()).to(old.address()).isEmpty()) {
            throw DdlErrors.unsupported("changing VARIADIC of a function that other objects use", 0)
                    .withHint(hint);
        }
    }
}
