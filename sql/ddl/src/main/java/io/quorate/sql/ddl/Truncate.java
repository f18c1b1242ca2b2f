package io.quorate.sql.ddl;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.publication.ConvertedRoots;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.table.SequenceChanges;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Runs TRUNCATE, which gives each table new, empty storage.
public final class Truncate {
    private Truncate() {}

    /// @param followsKeys false for a subscription, which checks the foreign keys itself
    public static void run(
            ObjectStatement.Truncate statement, boolean followsKeys, DdlSession session) {
        Map<Long, TableDescriptor> targets = new LinkedHashMap<>();
        for (TableExpression.TableReference reference : statement.tables()) {
            Relation found = Relations.find(reference.name(), session);
            refuseOnly(reference, found != null && found.isPartitioned());
            TableDescriptor table = Relations.requireTable(reference.name(), session);

            if (table.query() != null) {
                throw DdlErrors.notA(ObjectKind.TABLE, table.name());
            }
            (reference.only() ? List.of(table) : Hierarchy.tree(table, session.changes().known()))
                    .forEach(each -> targets.put(each.oid(), each));
        }
        if (followsKeys) {
            addReferring(targets, statement.cascade(), session);
        }
        targets.values().forEach(target -> session.refusePending(target, "TRUNCATE TABLE"));
        SchemaTransaction changes = session.changes();
        changes.lock(
                ConvertedRoots.lockToDiscard(targets.keySet(), changes.known()), targets.values());
        targets.values().forEach(target -> session.fireTruncate(target, true));
        ConvertedRoots.logDeletions(targets.keySet(), session);
        for (TableDescriptor target : targets.values()) {
            TableDescriptor table = changes.known().table(target.oid());
            if (table != null) {
                changes.empty(table, session.newId());
                changes.storageChanges().noteTruncated(table);
                if (statement.restartIdentity()) {
                    new SequenceChanges(session).restartOwnedBy(table);
                }
            }
        }
        session.captured()
                .truncated(
                        targets.values(),
                        changes.known(),
                        statement.cascade(),
                        statement.restartIdentity());
        changes.loads().placeChanges();
        targets.values().forEach(target -> session.fireTruncate(target, false));
    }

    private static void refuseOnly(TableExpression.TableReference reference, boolean partitioned) {
        if (reference.only() && partitioned) {
            throw new QuorateException(
                            ErrorCode.WRONG_OBJECT_TYPE, "cannot truncate only a partitioned table")
                    .withHint(
                            "Do not specify the ONLY keyword, or use TRUNCATE ONLY on the partitions directly.");
        }
    }

    /// Tables that refer to truncated ones go with them, or nothing goes.
    private static void addReferring(
            Map<Long, TableDescriptor> targets, boolean cascade, DdlSession session) {
        Schema schema = session.changes().known();
        Deque<TableDescriptor> open = new ArrayDeque<>(targets.values());
        while (!open.isEmpty()) {
            TableDescriptor target = open.remove();
            for (Schema.Reference reference :
                    Stream.concat(
                                    schema.referencesTo(target).stream(),
                                    Hierarchy.referencesAbove(target, schema).stream())
                            .toList()) {
                TableDescriptor referring = reference.table();
                if (targets.containsKey(referring.oid())
                        || !(cascade || reference.key().isEnforced())) {
                    continue;
                }
                if (!cascade) {
                    throw new QuorateException(
                                    ErrorCode.FEATURE_NOT_SUPPORTED,
                                    "cannot truncate a table referenced in a foreign key constraint")
                            .withDetail(
                                    "Table \""
                                            + referring.name()
                                            + "\" references \""
                                            + target.name()
                                            + "\".")
                            .withHint(
                                    "Truncate table \""
                                            + referring.name()
                                            + "\" at the same time, or use TRUNCATE ... CASCADE.");
                }
                session.notice("00000", "truncate cascades to table \"" + referring.name() + "\"");
                Hierarchy.withPartitions(referring, schema).stream()
                        .filter(each -> targets.putIfAbsent(each.oid(), each) == null)
                        .forEach(open::add);
            }
        }
    }
}
