package io.quorate.sql.catalog.codec;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.sql.catalog.Publication;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// The stored form of a publication.
final class PublicationCodec {
    /// A bit each. Cluster version 3 has only the first.
    enum Option {
        VIA_ROOT,
        GENERATED_COLUMNS
    }

    record Layout(
            long oid,
            String name,
            long owner,
            boolean isForAllTables,
            Set<Publication.Action> actions,
            Set<Option> options,
            List<Publication.Member> tables,
            List<Publication.SchemaMember> schemas) {}

    static final Codec<Publication> CODEC =
            Codecs.mapped(
                    Codecs.record(Layout.class)
                            .with("actions", PartCodecs.bits(Publication.Action.class))
                            .with("options", PartCodecs.bits(Option.class)),
                    PublicationCodec::toLayout,
                    PublicationCodec::fromLayout);

    private PublicationCodec() {}

    private static Layout toLayout(Publication publication) {
        Set<Option> options = EnumSet.noneOf(Option.class);
        if (publication.isViaRoot()) {
            options.add(Option.VIA_ROOT);
        }
        if (publication.includesGenerated()) {
            options.add(Option.GENERATED_COLUMNS);
        }
        return new Layout(
                publication.oid(),
                publication.name(),
                publication.owner(),
                publication.isForAllTables(),
                Set.copyOf(publication.actions()),
                options,
                publication.tables(),
                publication.schemas());
    }

    private static Publication fromLayout(Layout stored) {
        return new Publication(
                stored.oid,
                stored.name,
                stored.owner,
                stored.isForAllTables,
                List.copyOf(stored.actions),
                stored.options.contains(Option.VIA_ROOT),
                stored.options.contains(Option.GENERATED_COLUMNS),
                stored.tables,
                stored.schemas);
    }
}
