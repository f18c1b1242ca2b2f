package io.quorate.sql.ddl.resolve;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.parse.Workaround;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import java.util.Locale;

/// Errors that several kinds of DDL statements raise.
public final class DdlErrors {
    private DdlErrors() {}

    public static void refuseReservedSchema(String name) {
        if (name.startsWith("pg_")) {
            throw new QuorateException(
                            ErrorCode.RESERVED_NAME, "unacceptable schema name \"" + name + "\"")
                    .withDetail("The prefix \"pg_\" is reserved for system schemas.");
        }
    }

    public static QuorateException unsupported(String clause, int position) {
        QuorateException error =
                new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED, clause + " is not supported yet");
        return Workaround.suggest(error.withPosition(position), "statement", clause);
    }

    /// 3F000 where there is none of that name.
    public static void requireSchema(String name, Schema schema, int position) {
        if (!schema.hasNamespace(name)) {
            throw missingSchema(name).withPosition(position);
        }
    }

    public static QuorateException missingSchema(String name) {
        return new QuorateException(
                ErrorCode.INVALID_SCHEMA_NAME, "schema \"" + name + "\" does not exist");
    }

    /// DETACH CONCURRENTLY detaches in its first step, so nothing is ever left to FINALIZE.
    public static QuorateException noPendingDetach(String partition) {
        return new QuorateException(
                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "cannot complete detaching partition \"" + partition + "\"")
                .withDetail("There's no pending concurrent detach.");
    }

    public static QuorateException noRelation(QualifiedName name) {
        return new QuorateException(
                ErrorCode.UNDEFINED_TABLE,
                "relation \"" + String.join(".", name.parts()) + "\" does not exist");
    }

    public static QuorateException relationExists(String name) {
        return new QuorateException(
                ErrorCode.DUPLICATE_TABLE, "relation \"" + name + "\" already exists");
    }

    public static QuorateException systemCatalog(Relation relation) {
        return Principal.refusal(
                "permission denied: \"" + relation.name() + "\" is a system catalog");
    }

    /// Returns the error for a relation of another kind than the statement says.
    public static QuorateException notA(ObjectKind kind, String name) {
        String noun =
                (kind == ObjectKind.INDEX ? "an " : "a ") + kind.sql().toLowerCase(Locale.ROOT);
        return new QuorateException(ErrorCode.WRONG_OBJECT_TYPE, "\"" + name + "\" is not " + noun);
    }
}
