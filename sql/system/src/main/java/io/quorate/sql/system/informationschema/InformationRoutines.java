package io.quorate.sql.system.informationschema;

import io.quorate.sql.access.Acls;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.system.pgcatalog.Contents;
import io.quorate.sql.system.pgcatalog.Definitions;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.system.view.RowSet;
import java.util.Locale;

/// The views `routines`, `parameters`, `routine_privileges` and `role_routine_grants`, for users' routines.
public final class InformationRoutines {
    private InformationRoutines() {}

    public static void register(Contents contents) {
        contents.ofSession(Oids.INFORMATION_SCHEMA, "routines", InformationRoutines::routines);
        contents.ofDefinitions(
                Oids.INFORMATION_SCHEMA, "parameters", InformationRoutines::parameters);
        contents.ofSchema(
                Oids.INFORMATION_SCHEMA,
                "routine_privileges",
                (schema, rows) -> privileges(schema, rows, true));
        contents.ofSchema(
                Oids.INFORMATION_SCHEMA,
                "role_routine_grants",
                (schema, rows) -> privileges(schema, rows, false));
    }

    private static void routines(SystemView.SystemContext context, RowSet rows) {
        Schema schema = context.schema();
        Principal reader = Principal.of(context);
        for (RoutineDescriptor routine : schema.routines()) {
            RoutineDescriptor.Attributes attributes = routine.attributes();
            String source =
                    routine.body() instanceof RoutineDescriptor.Source body ? body.text() : "";
            RowSet.Row row =
                    named(rows, routine)
                            .visibleTo(Readers.of(Securable.of(routine)))
                            .set(
                                    "routine_type",
                                    routine.kind() == RoutineDescriptor.Kind.AGGREGATE
                                            ? null
                                            : routine.kind().name())
                            .set(
                                    "routine_body",
                                    routine.language().equals(RoutineDescriptor.SQL)
                                            ? "SQL"
                                            : "EXTERNAL")
                            .set(
                                    "routine_definition",
                                    reader.owns(Securable.of(routine)) ? source : null)
                            .set("external_language", routine.language().toUpperCase(Locale.ROOT))
                            .set("parameter_style", "GENERAL")
                            .set("sql_data_access", "MODIFIES")
                            .setYesNo(
                                    "is_deterministic",
                                    attributes.volatility() == Volatility.IMMUTABLE)
                            .setYesNo("schema_level_routine", true)
                            .set("max_dynamic_result_sets", 0)
                            .set(
                                    "security_type",
                                    attributes.isSecurityDefiner() ? "DEFINER" : "INVOKER")
                            .setYesNo("as_locator", false)
                            .setYesNo("is_udt_dependent", false);
            if (routine.kind() != RoutineDescriptor.Kind.PROCEDURE) {
                InformationTypes.setType(row, "type_udt", routine.typeOid(), schema)
                        .set("dtd_identifier", "0")
                        .setYesNo("is_null_call", attributes.isStrict());
            }
        }
    }

    private static void parameters(Schema schema, Definitions definitions, RowSet rows) {
        for (RoutineDescriptor routine : schema.routines()) {
            int number = 0;
            for (RoutineDescriptor.Parameter parameter : routine.parameters()) {
                RoutineDescriptor.Mode mode = parameter.mode();
                InformationTypes.setType(specific(rows, routine), "udt", parameter.typeOid(), schema)
                        .visibleTo(Readers.of(Securable.of(routine)))
                        .set("ordinal_position", ++number)
                        .set("dtd_identifier", Integer.toString(number))
                        .set(
                                "parameter_mode",
                                (mode.isInput() ? "IN" : "") + (mode.isOutput() ? "OUT" : ""))
                        .setYesNo("is_result", false)
                        .setYesNo("as_locator", false)
                        .set("parameter_name", parameter.name().isEmpty() ? null : parameter.name())
                        .set(
                                "parameter_default",
                                definitions.expression(parameter.defaultSql(), null, false));
            }
        }
    }

    /// @param withPublic whether grants to PUBLIC count regardless of their grantor
    private static void privileges(Schema schema, RowSet rows, boolean withPublic) {
        for (RoutineDescriptor routine : schema.routines()) {
            for (RightsDescriptor.Grant grant : Acls.grants(schema, Securable.of(routine))) {
                boolean isPublic = grant.grantee() == RightsDescriptor.PUBLIC;
                named(rows, routine)
                        .visibleTo(reader ->
                                (isPublic ? withPublic : reader.hasPrivilegesOf(grant.grantee()))
                                        || reader.hasPrivilegesOf(grant.grantor()))
                        .set("grantor", RoleDirectory.name(schema, grant.grantor()))
                        .set(
                                "grantee",
                                isPublic ? "PUBLIC" : RoleDirectory.name(schema, grant.grantee()))
                        .set("privilege_type", "EXECUTE")
                        .setYesNo(
                                "is_grantable",
                                !grant.grantable().isEmpty()
                                        || grant.grantee() == Acls.owner(schema, routine.oid()));
            }
        }
    }

    static RowSet.Row specific(RowSet rows, RoutineDescriptor routine) {
        return rows.row()
                .setDatabase("specific_catalog")
                .set("specific_schema", routine.schema())
                .set("specific_name", specificName(routine));
    }

    static String specificName(RoutineDescriptor routine) {
        return routine.name() + "_" + routine.oid();
    }

    static RowSet.Row named(RowSet rows, RoutineDescriptor routine) {
        return specific(rows, routine)
                .setDatabase("routine_catalog")
                .set("routine_schema", routine.schema())
                .set("routine_name", routine.name());
    }
}
