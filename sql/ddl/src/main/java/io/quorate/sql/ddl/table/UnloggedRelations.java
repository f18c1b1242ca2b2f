package io.quorate.sql.ddl.table;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Publication;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Constraint.SequenceOption;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.kind.Persistence;
import java.util.List;
import java.util.stream.Stream;

/// Applies PostgreSQL's rules for LOGGED and UNLOGGED. An unlogged table is replicated by Raft and
/// backed up like any other, but publications leave it out. So that a subscriber gets all rows that
/// a published row refers to, a logged table cannot reference an unlogged one.
public final class UnloggedRelations {
    private UnloggedRelations() {}

    /// Returns whether a new table is unlogged. A partition does not inherit the attribute.
    public static boolean ofTable(
            TableStatement.CreateTable statement, String schema, CatalogSession session) {
        boolean isUnlogged = ofNew(statement.persistence(), schema, session);
        if (isUnlogged
                && statement.partitionBy() != null
                && session.changes().known().has(Difference.LOGGED_PARTITIONED_TABLES)) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED, "partitioned tables cannot be unlogged");
        }
        return isUnlogged;
    }

    /// Returns whether a new relation in this schema is unlogged, or throws if it cannot be.
    /// Until the cluster can record the attribute, a database without publications gets a logged
    /// relation, as from the nodes of the previous release.
    public static boolean ofNew(Persistence persistence, String schema, CatalogSession session) {
        if (persistence != Persistence.UNLOGGED) {
            return false;
        }
        if (Schema.isTemporary(schema)) {
            throw new QuorateException(
                    ErrorCode.INVALID_TABLE_DEFINITION,
                    "only temporary relations may be created in temporary schemas");
        }
        ClusterFeature feature = ClusterFeature.UNLOGGED_RELATIONS;
        if (session.changes().allows(feature)) {
            return true;
        }
        if (!session.changes().known().replication().publications().isEmpty()) {
            throw ClusterFeature.refusal(feature.description(), feature.since())
                    .withDetail("The database has a publication, which could send the rows.");
        }
        session.warn(
                "01000",
                "the relation is logged, since the cluster's upgrade is not complete; run ALTER ... SET UNLOGGED afterwards, before you create a publication");
        return false;
    }

    /// Returns whether a column's new sequence is unlogged. Without an option, it follows its table.
    static boolean ofIdentity(
            List<SequenceOption> options,
            boolean isTableUnlogged,
            String schema,
            CatalogSession session) {
        for (SequenceOption option : options) {
            if (option instanceof SequenceOption.Logging(boolean logged, _)) {
                if (Schema.isTemporary(schema)) {
                    throw new QuorateException(
                                    ErrorCode.INVALID_TABLE_DEFINITION,
                                    "cannot set logged status of a temporary sequence")
                            .withPosition(option.position());
                }
                return !logged && ofNew(Persistence.UNLOGGED, schema, session);
            }
        }
        return isTableUnlogged;
    }

    /// Throws 0A000 if one ALTER TABLE has several SET LOGGED or SET UNLOGGED.
    public static void refuseRepeated(List<AlterAction> actions) {
        if (actions.stream().filter(AlterAction.SetLogged.class::isInstance).count() > 1) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED, "cannot change persistence setting twice");
        }
    }

    /// Changes a table and the sequences that it owns.
    public static void set(
            AlterAction.SetLogged action, TableDescriptor found, CatalogSession session) {
        SchemaTransaction changes = session.changes();
        if (found.isPartitioned()) {
            acceptOnPartitioned(action, found, session);
            return;
        }
        TableDescriptor table = changes.takeOver(found);
        if (!isChange(action, table.schema(), table.name(), table.isUnlogged(), session)) {
            return;
        }
        if (action.logged()) {
            requireLoggedTargets(table, changes.known());
        } else {
            requireUnpublished(table, changes.known());
            requireUnloggedReferrers(table, changes.known());
        }
        changes.put(table.change().unlogged(!action.logged()).build());
        changes.known().sequencesOf(table.oid()).forEach(each -> set(action, each, session));
    }

    /// Refuses as PostgreSQL 18 does, unless nothing is to change. Version 15 ignores the action, so
    /// that partitions would stay published.
    private static void acceptOnPartitioned(
            AlterAction.SetLogged action, TableDescriptor table, CatalogSession session) {
        String words = action.logged() ? "SET LOGGED" : "SET UNLOGGED";
        if (session.changes().known().has(Difference.LOGGED_PARTITIONED_TABLES)
                || Hierarchy.tree(table, session.changes().known()).stream()
                        .anyMatch(each -> each.isUnlogged() == action.logged())) {
            throw new QuorateException(
                            ErrorCode.WRONG_OBJECT_TYPE,
                            "ALTER action %s cannot be performed on relation \"%s\""
                                    .formatted(words, table.name()))
                    .withDetail("This operation is not supported for partitioned tables.")
                    .withHint("Alter each partition.");
        }
    }

    public static void set(
            AlterAction.SetLogged action, SequenceDescriptor sequence, CatalogSession session) {
        if (isChange(action, sequence.schema(), sequence.name(), sequence.isUnlogged(), session)) {
            session.changes().locks().lockSequences(List.of(sequence.oid()));
            session.changes().put(sequence.withUnlogged(!action.logged()));
        }
    }

    private static boolean isChange(
            AlterAction.SetLogged action,
            String schema,
            String name,
            boolean isUnlogged,
            CatalogSession session) {
        if (Schema.isTemporary(schema)) {
            throw new QuorateException(
                    ErrorCode.INVALID_TABLE_DEFINITION,
                    "cannot change logged status of table \""
                            + name
                            + "\" because it is temporary");
        }
        return action.logged()
                ? isUnlogged
                : !isUnlogged && ofNew(Persistence.UNLOGGED, schema, session);
    }

    private static void requireUnpublished(TableDescriptor table, Schema schema) {
        for (Publication publication : schema.replication().publications()) {
            if (publication.member(table.oid()) != null) {
                throw new QuorateException(
                                ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                                "cannot change table \"%s\" to unlogged because it is part of a publication"
                                        .formatted(table.name()))
                        .withDetail("Unlogged relations cannot be replicated.");
            }
        }
    }

    private static void requireLoggedTargets(TableDescriptor table, Schema schema) {
        for (ForeignKeyDescriptor key : table.foreignKeys()) {
            TableDescriptor target = schema.table(key.referencedTable());
            if (target != null && target.oid() != table.oid() && target.isUnlogged()) {
                throw new QuorateException(
                        ErrorCode.INVALID_TABLE_DEFINITION,
                        "could not change table \"%s\" to logged because it references unlogged table \"%s\""
                                .formatted(table.name(), target.name()));
            }
        }
    }

    private static void requireUnloggedReferrers(TableDescriptor table, Schema schema) {
        for (Schema.Reference reference :
                Stream.concat(
                                schema.referencesTo(table).stream(),
                                Hierarchy.referencesAbove(table, schema).stream())
                        .toList()) {
            TableDescriptor referrer = reference.table();
            if (referrer.oid() != table.oid() && !referrer.isUnlogged()) {
                throw new QuorateException(
                        ErrorCode.INVALID_TABLE_DEFINITION,
                        "could not change table \"%s\" to unlogged because it references logged table \"%s\""
                                .formatted(table.name(), referrer.name()));
            }
        }
    }
}
