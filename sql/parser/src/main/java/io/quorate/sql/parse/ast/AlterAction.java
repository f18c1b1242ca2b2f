package io.quorate.sql.parse.ast;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// One action of ALTER TABLE (INDEX, VIEW, SEQUENCE, …). Each has a class in `ddl.alter`.
public sealed interface AlterAction extends Node {
    /// The actions that most kinds of object have.
    sealed interface Common extends AlterAction {}

    /// Quorate's own actions on the regions of a table.
    sealed interface OnRegions extends AlterAction {}

    record AddColumn(boolean ifNotExists, TableStatement.ColumnDefinition column, int position)
            implements AlterAction {}

    record DropColumn(boolean ifExists, Name column, boolean cascade, int position)
            implements AlterAction {}

    /// @param using null unless written
    record AlterType(
            Name column,
            TypeName type,
            @Nullable QualifiedName collation,
            @Nullable Expression using,
            int position)
            implements AlterAction, Collated {}

    /// @param value null for DROP DEFAULT
    record SetDefault(Name column, @Nullable Expression value, int position)
            implements AlterAction {}

    record SetNotNull(Name column, int position) implements AlterAction {}

    record DropNotNull(Name column, int position) implements AlterAction {}

    /// `DROP EXPRESSION`: a generated column becomes an ordinary one.
    record DropExpression(Name column, boolean ifExists, int position) implements AlterAction {}

    record AddIdentity(Name column, Constraint.Identity identity, int position)
            implements AlterAction {}

    /// `SET GENERATED …`, `SET START …`, `RESTART`.
    ///
    /// @param always null if GENERATED was not written
    record SetIdentity(
            Name column,
            @Nullable Boolean always,
            List<Constraint.SequenceOption> options,
            int position)
            implements AlterAction {
        public SetIdentity {
            options = List.copyOf(options);
        }
    }

    record DropIdentity(Name column, boolean ifExists, int position) implements AlterAction {}

    /// What only advises how a column is kept: `SET STATISTICS 100`, `SET STORAGE plain`,
    /// `SET COMPRESSION pglz`, `SET (n_distinct = 5)`, `RESET (n_distinct)`.
    record ColumnHint(Name column, String hint, int position) implements AlterAction {}

    record AddCheck(Constraint.Check check, int position) implements AlterAction {}

    record AddNotNull(Constraint.NotNullOn notNull, int position) implements AlterAction {}

    record AddKey(Constraint.Key key, int position) implements AlterAction {}

    record AddExclusion(Constraint.Exclude exclude, int position) implements AlterAction {}

    record AddForeignKey(Constraint.ForeignKey key, int position) implements AlterAction {}

    /// @param deferral null to keep it
    /// @param enforced null to keep that state
    record AlterConstraint(
            Name name,
            Constraint.@Nullable Deferral deferral,
            @Nullable Boolean enforced,
            int position)
            implements AlterAction {}

    record ValidateConstraint(Name name, int position) implements AlterAction {}

    record DropConstraint(boolean ifExists, Name name, boolean cascade, int position)
            implements AlterAction {}

    record RenameTo(Name name, int position) implements Common {}

    record RenameColumn(Name from, Name to, int position) implements AlterAction {}

    record RenameConstraint(Name from, Name to, int position) implements AlterAction {}

    record SetSchema(Name schema, int position) implements Common {}

    /// @param owner a role, or one of the words CURRENT_USER, CURRENT_ROLE, SESSION_USER
    record OwnerTo(Name owner, int position) implements Common {}

    record SetTablespace(Name tablespace, int position) implements AlterAction {}

    record ClusterOn(Name index, int position) implements AlterAction {}

    /// `SET LOGGED`, `SET UNLOGGED`.
    record SetLogged(boolean logged, int position) implements AlterAction {}

    /// `SET (fillfactor = 70)`, `RESET (fillfactor)`.
    record SetStorage(List<Option> options, boolean resets, int position) implements AlterAction {
        public SetStorage {
            options = List.copyOf(options);
        }
    }

    record AttachPartition(QualifiedName table, TableStatement.PartitionBound bound, int position)
            implements AlterAction {}

    record DetachPartition(QualifiedName table, Mode mode, int position) implements AlterAction {
        public enum Mode {
            PLAIN,
            CONCURRENTLY,
            FINALIZE
        }
    }

    record Inherit(QualifiedName parent, int position) implements AlterAction {}

    record NoInherit(QualifiedName parent, int position) implements AlterAction {}

    /// `ALTER INDEX i ATTACH PARTITION j`.
    record AttachIndex(QualifiedName index, int position) implements AlterAction {}

    /// `SPLIT AT (v, …)[, (…)]`: regions are split at these primary keys.
    record SplitAt(List<Compound.Row> keys, int position) implements OnRegions {
        public SplitAt {
            keys = List.copyOf(keys);
        }
    }

    /// `SPLIT AT BUCKETS`: each hash-sharded index of the table is split at its buckets.
    record SplitAtBuckets(int position) implements OnRegions {}

    /// `SPLIT AT RANDOM n [SEED s]`: the table and each index are split at n sampled keys.
    record SplitAtRandom(int count, @Nullable Integer seed, int position) implements OnRegions {}

    /// `SCATTER`: the leaders of the table's regions are spread over the nodes.
    record Scatter(int position) implements OnRegions {}

    /// `TRANSFER LEADER [OF (v, …)] TO node`.
    ///
    /// @param key the region that holds this primary key; null for all regions of the table
    /// @param node the number of a node; null for DEFAULT
    record TransferLeader(Compound.@Nullable Row key, @Nullable Long node, int position)
            implements OnRegions {}

    /// `ENABLE [ALWAYS | REPLICA] TRIGGER` and `DISABLE TRIGGER`.
    ///
    /// @param state `enabled`, `disabled`, `always` or `replica`
    /// @param name null for USER and ALL
    record SetTriggers(String state, @Nullable Name name, boolean isAll, int position)
            implements AlterAction {}

    /// `ENABLE`, `DISABLE`, `FORCE` or `NO FORCE ROW LEVEL SECURITY`.
    ///
    /// @param isAboutOwner whether it is one of the last two
    record SetRowSecurity(boolean isAboutOwner, boolean isOn, int position) implements AlterAction {
        /// As messages call it.
        public String words() {
            return (isAboutOwner ? (isOn ? "FORCE" : "NO FORCE") : (isOn ? "ENABLE" : "DISABLE"))
                    + " ROW SECURITY";
        }
    }

    /// @param kind `default`, `full`, `nothing` or `index`
    /// @param index null unless the kind is `index`
    record SetReplicaIdentity(String kind, @Nullable Name index, int position)
            implements AlterAction {}

    /// An action of PostgreSQL that is recognised by its words only, such as those on rules.
    record Unsupported(String action, int position) implements AlterAction {}
}
