package io.quorate.sql.ddl.publication;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.PersistentTreeMap.Change;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Publication;
import io.quorate.sql.catalog.Publication.Member;
import io.quorate.sql.catalog.Replication;
import io.quorate.sql.catalog.Replication.Identity;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.StoredExpressions;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TableStatement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs after each DDL statement, and brings publications and their tables' writers in line with what it changed.
public final class PublicationUpkeep {
    private final Schema before;
    private final Schema after;
    private final CatalogSession session;
    private final boolean cascades;

    private PublicationUpkeep(Schema before, CatalogSession session, boolean cascades) {
        this.before = before;
        this.after = session.changes().known();
        this.session = session;
        this.cascades = cascades;
    }

    /// @param before the schema before the statement
    public static void after(Statement statement, Schema before, CatalogSession session) {
        if (!session.changes().known().replication().equals(Replication.NONE)) {
            new PublicationUpkeep(before, session, cascades(statement)).run();
        }
    }

    /// Any other statement drops a column only by CASCADE.
    private static boolean cascades(Statement statement) {
        return !(statement instanceof TableStatement.AlterTable alter)
                || alter.actions().stream()
                        .noneMatch(each ->
                                each instanceof AlterAction.DropColumn drop && !drop.cascade());
    }

    private void run() {
        Replication replication = after.replication();
        List<TableDescriptor> changed = new ArrayList<>();
        for (Change<Long, TableDescriptor> change :
                after.catalog().tablesChangedSince(before.catalog())) {
            TableDescriptor old = before.table(change.key());
            TableDescriptor now = after.table(change.key());
            if (old != null) {
                replication = following(old, now, replication);
            }
            if (old != null && now != null) {
                changed.addAll(Hierarchy.withPartitions(now, after));
            }
        }
        for (Publication publication : replication.publications()) {
            List<Publication.SchemaMember> kept =
                    publication.schemas().stream()
                            .filter(each -> after.object(each.namespace()) != null)
                            .toList();
            if (kept.size() < publication.schemas().size()) {
                replication = replication.with(publication.withMembers(publication.tables(), kept));
            }
        }
        session.changes().put(replication);
        ConvertedRoots.alignIdentities(before, session.changes());
        if (replication.isCapturing()) {
            blockOlderWriters(
                    replication.publications().equals(before.replication().publications())
                            ? changed
                            : after.tables());
        }
    }

    /// @param now null if the table is gone
    private Replication following(
            TableDescriptor old, @Nullable TableDescriptor now, Replication replication) {
        Replication result = replication;
        Identity identity = replication.identityOf(old.oid());
        if (now == null) {
            result = result.with(new Identity(old.oid(), Identity.DEFAULT, 0));
            for (Publication publication : replication.publications()) {
                if (publication.convertedRoots().contains(old.oid())) {
                    result = result.with(publication.withConvertedRoot(old.oid(), false));
                }
            }
        } else if (identity.kind() == Identity.INDEX) {
            for (int id : identity.columnIdsIn(now)) {
                if (!now.columnById(id).notNull()) {
                    throw new QuorateException(
                            ErrorCode.INVALID_TABLE_DEFINITION,
                            "column \""
                                    + now.columnById(id).name()
                                    + "\" is in index used as replica identity");
                }
            }
        }
        for (Publication publication : result.publications()) {
            Member member = publication.member(old.oid());
            Member next =
                    member == null || now == null ? null : following(member, old, now, publication);
            if (member != null && !member.equals(next)) {
                List<Member> members = new ArrayList<>(publication.tables());
                members.remove(member);
                if (next != null) {
                    members.add(next);
                }
                result = result.with(publication.withMembers(members, publication.schemas()));
            }
        }
        return result;
    }

    /// Null if the table leaves the publication with a dropped column.
    private @Nullable Member following(
            Member member, TableDescriptor old, TableDescriptor now, Publication publication) {
        String dependent =
                "publication of %s in publication %s"
                        .formatted(session.described(old), publication.name());
        for (int id :
                Stream.concat(member.columnIds().stream(), member.filterColumnIds().stream())
                        .toList()) {
            if (now.positionOf(id) >= 0) {
                continue;
            }
            if (cascades) {
                session.notice("00000", "drop cascades to " + dependent);
                return null;
            }
            String dropped =
                    "column %s of %s".formatted(old.columnById(id).name(), session.described(old));
            throw new QuorateException(
                            ErrorCode.DEPENDENT_OBJECTS_STILL_EXIST,
                            "cannot drop " + dropped + " because other objects depend on it")
                    .withDetail(dependent + " depends on " + dropped)
                    .withHint("Use DROP ... CASCADE to drop the dependent objects too.");
        }
        String filter = member.expressionSql();
        if (filter == null) {
            return member;
        }
        for (int id : member.filterColumnIds()) {
            ColumnDescriptor was = old.columnById(id);
            ColumnDescriptor is = now.columnById(id);
            if (!is.hasTypeOf(was) || !Objects.equals(is.collation(), was.collation())) {
                throw new QuorateException(
                                ErrorCode.FEATURE_NOT_SUPPORTED,
                                "cannot alter type of a column used by a publication WHERE clause")
                        .withDetail(dependent + " depends on column \"" + was.name() + "\"");
            }
            if (!is.name().equals(was.name())) {
                filter = StoredExpressions.withColumnRenamed(filter, was.name(), is.name());
            }
        }
        return member.withFilter(filter);
    }

    /// A writer that began before would not log what a table is newly published for.
    private void blockOlderWriters(Collection<TableDescriptor> tables) {
        Schema now = session.changes().known();
        List<TableDescriptor> gaining = new ArrayList<>();
        for (TableDescriptor table : tables) {
            TableDescriptor old = before.table(table.oid());
            if (old != null && !routes(old, before).containsAll(routes(table, now))) {
                gaining.add(table);
            }
        }
        session.changes().lock(DdlLock.EXTEND, gaining);
    }

    /// What a route means to writers.
    private record Logged(
            long publication,
            int actions,
            long target,
            List<Integer> columnIds,
            @Nullable String filter) {}

    private static List<Logged> routes(TableDescriptor table, Schema schema) {
        return schema.replication().routesOf(table, schema).stream()
                .map(route ->
                        new Logged(
                                route.publication().oid(),
                                route.publication().actionBits(),
                                route.target().oid(),
                                route.columnIds(),
                                route.filter()))
                .toList();
    }
}
