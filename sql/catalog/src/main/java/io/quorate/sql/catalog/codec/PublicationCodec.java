package io.quorate.sql.catalog.codec;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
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
        GENERATED_COLUMNS,
        /// A list of those follows the layout. Set from cluster version 5 on.
        CONVERTED_ROOTS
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

    private static final Codec<Layout> LAYOUT =
            Codecs.record(Layout.class)
                    .with("actions", PartCodecs.bits(Publication.Action.class))
                    .with("options", PartCodecs.bits(Option.class));
    private static final Codec<List<Long>> ROOTS = Codecs.list(Long.class);

    static final Codec<Publication> CODEC =
            Codecs.of(PublicationCodec::write, PublicationCodec::read);

    private PublicationCodec() {}

    private static void write(Publication publication, ByteWriter out) {
        LAYOUT.write(toLayout(publication), out);
        if (!publication.convertedRoots().isEmpty()) {
            ROOTS.write(publication.convertedRoots(), out);
        }
    }

    private static Layout toLayout(Publication publication) {
        Set<Option> options = EnumSet.noneOf(Option.class);
        if (publication.isViaRoot()) {
            options.add(Option.VIA_ROOT);
        }
        if (publication.includesGenerated()) {
            options.add(Option.GENERATED_COLUMNS);
        }
        if (!publication.convertedRoots().isEmpty()) {
            options.add(Option.CONVERTED_ROOTS);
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

    private static Publication read(ByteReader in) {
        Layout stored = LAYOUT.read(in);
        return new Publication(
                stored.oid,
                stored.name,
                stored.owner,
                stored.isForAllTables,
                List.copyOf(stored.actions),
                stored.options.contains(Option.VIA_ROOT),
                stored.options.contains(Option.GENERATED_COLUMNS),
                stored.tables,
                stored.schemas,
                stored.options.contains(Option.CONVERTED_ROOTS) ? ROOTS.read(in) : List.of());
    }
}
