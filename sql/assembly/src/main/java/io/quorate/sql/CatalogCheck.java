package io.quorate.sql;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.ddl.schema.SchemaManager;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/// Decides whether this node's catalog may authorize a reader of the nodes' records, also without a
/// majority. Thread-safe.
///
/// A node without a lease cannot tell dead peers from a partition behind which a privilege has been
/// revoked. So the reader gets records only from the nodes that have just answered that they know no
/// newer catalog, even if the partition heals while it reads.
final class CatalogCheck {
    private static final long CALL_NANOS = 1_000_000_000L;

    /// The reply is 0 from a node that has loaded no catalog.
    private static final Service<Boolean, Long> SERVICE =
            new Service<>(
                    "catalog-version", Codecs.versioned(1, Codecs.NOTHING), Codecs.of(Long.class));

    private final Env env;
    private final SchemaManager schemas;
    private final Supplier<List<NodeId>> nodes;

    CatalogCheck(Env env, SchemaManager schemas, Supplier<List<NodeId>> nodes) {
        this.env = env;
        this.schemas = schemas;
        this.nodes = nodes;
        env.network().serve(SERVICE, (_, _) -> versionOf(schemas));
    }

    /// See [QuorateSql#readRecords].
    <T> T read(Function<Boolean, T> read) {
        Catalog known = schemas.catalog();
        if (schemas.leases().isLeased(known)) {
            return read.apply(true);
        }
        Map<NodeId, Long> versions =
                new Broadcast<>(env, SERVICE, CALL_NANOS).ask(nodes.get(), true);
        if (versions.values().stream().allMatch(version -> version <= known.version())) {
            return Broadcast.among(versions.keySet(), () -> read.apply(false));
        }
        schemas.refresh();
        return read.apply(true);
    }

    private static long versionOf(SchemaManager schemas) {
        Catalog catalog = schemas.leases().current();
        return catalog == null ? 0 : catalog.version();
    }
}
