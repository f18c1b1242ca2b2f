package io.quorate.sql.catalog;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a database's descriptor says about logical replication.
///
/// @param publications in order of oid
/// @param identities of the tables that do not have the default one, in order of the tables' oids
public record Replication(
        Capture capture, List<Publication> publications, List<Identity> identities) {

    private static final Comparator<Identity> BY_TABLE =
            Comparator.comparingLong(Identity::relationOid);

    public static final Replication NONE = new Replication(Capture.OFF, List.of(), List.of());

    /// Whether writers log their changes of published tables. Numbered by position in stored forms.
    public enum Capture {
        /// The database has no replication slot.
        OFF,
        /// New writers do, but older ones may still commit.
        STARTING,
        ON
    }

    /// REPLICA IDENTITY.
    ///
    /// @param kind as `pg_class.relreplident`
    /// @param index 0 unless the kind is [#INDEX]; it may have been dropped since
    public record Identity(long relationOid, char kind, long index) {
        public static final char DEFAULT = 'd';
        public static final char NOTHING = 'n';
        public static final char FULL = 'f';
        public static final char INDEX = 'i';

        /// The index whose columns identify a row; null if there is none.
        public @Nullable IndexDescriptor indexIn(TableDescriptor table) {
            if (kind == DEFAULT) {
                return table.hasHiddenRowId() || table.primary().deferral().isDeferrable()
                        ? null
                        : table.primary();
            }
            return kind == INDEX ? table.index(index) : null;
        }

        /// Empty if nothing identifies a row.
        public List<Integer> columnIdsIn(TableDescriptor table) {
            IndexDescriptor key = indexIn(table);
            return kind == FULL
                    ? table.visibleColumns().stream().map(ColumnDescriptor::id).toList()
                    : key == null ? List.of() : key.columnIds();
        }

        public Identity renumbered(IdMap ids) {
            return new Identity(ids.id(relationOid), kind, ids.id(index));
        }
    }

    public Replication {
        publications =
                publications.stream().sorted(Comparator.comparingLong(Publication::oid)).toList();
        identities = identities.stream().sorted(BY_TABLE).toList();
    }

    public boolean isCapturing() {
        return capture != Capture.OFF;
    }

    public @Nullable Publication publication(String name) {
        return publications.stream()
                .filter(each -> each.name().equals(name))
                .findAny()
                .orElse(null);
    }

    public @Nullable Publication publication(long oid) {
        return publications.stream().filter(each -> each.oid() == oid).findAny().orElse(null);
    }

    /// Throws UNDEFINED_OBJECT.
    public Publication require(String name) {
        Publication publication = publication(name);
        if (publication == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_OBJECT, "publication \"" + name + "\" does not exist");
        }
        return publication;
    }

    /// One for each publication of the table.
    public List<Publication.Route> routesOf(TableDescriptor table, Schema schema) {
        List<Publication.Route> routes = new ArrayList<>(1);
        for (Publication publication : publications) {
            Publication.Route route = publication.routeOf(table, schema);
            if (route != null) {
                routes.add(route);
            }
        }
        return routes;
    }

    public Identity identityOf(long table) {
        Identity usual = new Identity(table, Identity.DEFAULT, 0);
        int found = Collections.binarySearch(identities, usual, BY_TABLE);
        return found < 0 ? usual : identities.get(found);
    }

    public Replication with(Capture newCapture) {
        return new Replication(newCapture, publications, identities);
    }

    /// With a new publication, or one that replaces that of its oid.
    public Replication with(Publication publication) {
        List<Publication> all = new ArrayList<>(without(publication).publications);
        all.add(publication);
        return new Replication(capture, all, identities);
    }

    public Replication without(Publication publication) {
        return new Replication(
                capture,
                publications.stream().filter(each -> each.oid() != publication.oid()).toList(),
                identities);
    }

    public Replication with(Identity identity) {
        List<Identity> all = new ArrayList<>(identities);
        all.removeIf(each -> each.relationOid() == identity.relationOid());
        if (identity.kind() != Identity.DEFAULT) {
            all.add(identity);
        }
        return new Replication(capture, publications, all);
    }
}
