package io.quorate.sql.system.routine;

import io.quorate.sql.catalog.CastDescriptor;
import io.quorate.sql.catalog.CatalogKind;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.OperatorDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.type.CastContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The rows of pg_operator and pg_cast for users' objects.
final class OperatorRows {
    private OperatorRows() {}

    static void operators(Schema schema, RowSet rows) {
        if (schema.all(CatalogKind.OPERATOR).isEmpty()) {
            return;
        }
        Map<String, Long> estimators = new HashMap<>();
        Functions.builtin().uncallable().forEach(each -> estimators.put(each.name(), each.oid()));
        for (CatalogObject each : schema.all(CatalogKind.OPERATOR)) {
            OperatorDescriptor operator = (OperatorDescriptor) each;
            List<Long> types = operator.operandTypes();
            rows.row()
                    .set("oid", operator.oid())
                    .set("oprname", operator.name())
                    .set("oprnamespace", Oids.schema(schema, operator.schema()))
                    .set("oprowner", operator.ownerIn(schema))
                    .set("oprkind", types.size() == 1 ? "l" : "b")
                    .set("oprcanmerge", operator.merges())
                    .set("oprcanhash", operator.hashes())
                    .set("oprleft", types.size() == 1 ? 0 : types.getFirst())
                    .set("oprright", types.getLast())
                    .set("oprresult", operator.resultType())
                    .set("oprcom", unlessDropped(operator.commutator(), schema))
                    .set("oprnegate", unlessDropped(operator.negator(), schema))
                    .set("oprcode", operator.function())
                    .set("oprrest", estimators.getOrDefault(operator.restrictEstimator(), 0L))
                    .set("oprjoin", estimators.getOrDefault(operator.joinEstimator(), 0L));
        }
    }

    private static long unlessDropped(long operator, Schema schema) {
        return OperatorDescriptor.exists(operator, schema) ? operator : 0;
    }

    static void casts(Schema schema, RowSet rows) {
        schema.all(CatalogKind.CAST).forEach(each -> add((CastDescriptor) each, rows));
        // The cast from a range to its multirange is not stored. It has the oid of its function.
        for (RoutineDescriptor routine : schema.routines()) {
            if (routine.isConstructor()
                    && routine.parameters().size() == 1
                    && !routine.isVariadic()) {
                add(
                        new CastDescriptor(
                                routine.oid(),
                                routine.inputTypes().getFirst(),
                                routine.typeOid(),
                                routine.oid(),
                                false,
                                CastContext.EXPLICIT),
                        rows);
            }
        }
    }

    private static void add(CastDescriptor cast, RowSet rows) {
        rows.row()
                .set("oid", cast.oid())
                .set("castsource", cast.source())
                .set("casttarget", cast.target())
                .set("castfunc", cast.function())
                .set("castcontext", RoutineFamily.contextCode(cast.context()))
                .set("castmethod", cast.function() != 0 ? "f" : cast.isBinary() ? "b" : "i");
    }
}
