package io.quorate.sql.catalog.codec;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.sql.catalog.ViewDescriptor.CheckOption;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.Deferral;
import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.NotNullDescriptor;
import io.quorate.sql.catalog.part.PolicyDescriptor;
import io.quorate.sql.catalog.part.RowSecurity;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.catalog.part.TablePlacement;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.catalog.part.Validity;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// The derived codecs of the parts of descriptors. They follow the order of record components and enum constants.
final class PartCodecs {
    static final Codec<Character> LETTER =
            Codecs.of((letter, out) -> out.putByte(letter), in -> (char) in.getByte());
    static final Codec<Deferral> DEFERRAL = Codecs.of(Deferral.class);
    static final Codec<ColumnDescriptor.Identity> IDENTITY =
            Codecs.of(ColumnDescriptor.Identity.class);
    static final Codec<ColumnDescriptor.Generation> GENERATION =
            Codecs.of(ColumnDescriptor.Generation.class);
    static final Codec<CheckOption> CHECK_OPTION = Codecs.of(CheckOption.class);
    static final Codec<List<TriggerDescriptor>> TRIGGERS = Codecs.list(TriggerDescriptor.class);

    /// An unknown tag is an error: no attribute is safe to ignore.
    static final Codec<List<IndexAttribute>> INDEX_ATTRIBUTES =
            Codecs.list(
                    Codecs.tagged(IndexAttribute.class)
                            .with(1, IndexAttribute.Inverted.class)
                            .with(2, IndexAttribute.Exclusion.class)
                            .with(3, IndexAttribute.IcuVersion.class)
                            .with(4, IndexAttribute.UnicodeClasses.class)
                            .with(5, IndexAttribute.HashSharded.class)
                            .with(6, IndexAttribute.BtreeClasses.class)
                            .with(7, IndexAttribute.LongTerms.class)
                            .with(8, IndexAttribute.Vector.class)
                            .with(9, IndexAttribute.PrimaryKey.class)
                            .with(10, IndexAttribute.Recorded.class)
                            .with(11, IndexAttribute.Hints.class)
                            .with(12, IndexAttribute.DeclaredMethod.class)
                            .with(13, IndexAttribute.Adjacency.class));

    record QueryLayout(String sql, List<String> searchPath, List<StoredQuery.Source> sources) {}

    static final Codec<StoredQuery> QUERY =
            Codecs.mapped(
                    Codecs.of(QueryLayout.class),
                    query -> new QueryLayout(query.sql(), query.searchPath(), query.sources()),
                    stored -> new StoredQuery(stored.sql, stored.sources, stored.searchPath));

    private static final Codec<PolicyDescriptor> POLICY =
            Codecs.record(PolicyDescriptor.class)
                    .with("using", Codecs.nullable(QUERY))
                    .with("check", Codecs.nullable(QUERY));
    static final Codec<RowSecurity> ROW_SECURITY =
            Codecs.record(RowSecurity.class).with("policies", Codecs.list(POLICY));
    static final Codec<TablePlacement> PLACEMENT = Codecs.of(TablePlacement.class);
    static final Codec<TablePlacement> PLACEMENT_WITHOUT_REPLICA_ZONES =
            Codecs.record(TablePlacement.class).without("replicaZones", null);

    /// The flags of a NOT NULL constraint. All but the first are set from cluster version 6 on.
    private static final int LOCAL = 1;

    private static final int NOT_VALID = 2;
    private static final int NO_INHERIT = 4;

    record NotNullLayout(long oid, String name, int columnId, int flags) {
        static NotNullLayout of(NotNullDescriptor notNull) {
            return new NotNullLayout(
                    notNull.oid(),
                    notNull.name(),
                    notNull.columnId(),
                    (notNull.isLocal() ? LOCAL : 0)
                            | (notNull.validated() ? 0 : NOT_VALID)
                            | (notNull.noInherit() ? NO_INHERIT : 0));
        }

        NotNullDescriptor descriptor() {
            return new NotNullDescriptor(
                    oid,
                    name,
                    columnId,
                    (flags & LOCAL) != 0,
                    (flags & NOT_VALID) == 0,
                    (flags & NO_INHERIT) != 0);
        }
    }

    static final Codec<List<NotNullDescriptor>> NOT_NULLS =
            Codecs.list(
                    Codecs.mapped(
                            Codecs.of(NotNullLayout.class),
                            NotNullLayout::of,
                            NotNullLayout::descriptor));

    static final Codec<Validity> VALIDITY = Codecs.of(Validity.class);

    private PartCodecs() {}

    /// A set of enum constants as a varint with one bit for each ordinal.
    static <E extends Enum<E>> Codec<Set<E>> bits(Class<E> type) {
        return Codecs.mapped(
                Codecs.of(Integer.class),
                set -> set.stream().mapToInt(each -> 1 << each.ordinal()).sum(),
                bits -> {
                    Set<E> set = EnumSet.allOf(type);
                    set.removeIf(each -> (bits & 1 << each.ordinal()) == 0);
                    return set;
                });
    }
}
