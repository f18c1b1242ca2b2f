import static dev.langchain4j.store.embedding.filter.MetadataFilterBuilder.metadataKey;

import dev.langchain4j.data.document.Metadata;
import dev.langchain4j.data.embedding.Embedding;
import dev.langchain4j.data.segment.TextSegment;
import dev.langchain4j.store.embedding.EmbeddingSearchRequest;
import dev.langchain4j.store.embedding.EmbeddingSearchRequest.EmbeddingSearchRequestBuilder;
import dev.langchain4j.store.embedding.pgvector.PgVectorEmbeddingStore;
import dev.langchain4j.store.embedding.pgvector.PgVectorEmbeddingStore.SearchMode;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.postgresql.ds.PGSimpleDataSource;

/// Searches LangChain4j's store, and prints each kind of search with the keys that it reads. The
/// arguments are a JDBC URL, and `load` or `search`.
///
/// Passage n lies at n / PASSAGES of a half circle, and its text is "passage n".
public final class EmbeddingStoreClient {
    private static final int PASSAGES = 3_000;
    private static final int SEARCHES = 10;

    private final PGSimpleDataSource source = new PGSimpleDataSource();

    private EmbeddingStoreClient(String url) {
        source.setUrl(url);
        source.setUser(System.getenv("PGUSER"));
        source.setPassword(System.getenv("PGPASSWORD"));
    }

    public static void main(String[] arguments) throws SQLException {
        EmbeddingStoreClient client = new EmbeddingStoreClient(arguments[0]);
        if (arguments[1].equals("load")) {
            client.load();
        } else {
            client.search();
        }
    }

    private PgVectorEmbeddingStore store(SearchMode mode) {
        return PgVectorEmbeddingStore.datasourceBuilder()
                .datasource(source)
                .table("passage")
                .dimension(2)
                .useIndex(true)
                .indexListSize(100)
                .createTable(true)
                .searchMode(mode)
                .build();
    }

    private void load() {
        List<String> ids = new ArrayList<>();
        List<Embedding> embeddings = new ArrayList<>();
        List<TextSegment> segments = new ArrayList<>();
        for (int n = 0; n < PASSAGES; n++) {
            ids.add(new UUID(0, n).toString());
            embeddings.add(point(n));
            segments.add(TextSegment.from("passage " + n, Metadata.from("user", "u" + n % 3)));
        }
        store(SearchMode.HYBRID).addAll(ids, embeddings, segments);
    }

    private void search() throws SQLException {
        PgVectorEmbeddingStore store = store(SearchMode.VECTOR);
        measure("plain", store, n -> near(n), 0, 1, -1);
        measure("threshold", store, n -> near(n).minScore(score(1.0)), 0, 1);
        measure("nothing", store, n -> near(-n).minScore(0.999));
        measure(
                "filter",
                store,
                n -> near(n).filter(metadataKey("user").isNotEqualTo("u1")),
                0,
                -1,
                2);
        measure("user", store, n -> near(n).filter(metadataKey("user").isEqualTo("u1")), 1, -2, 4);
        int[] sixty = IntStream.range(0, 60).map(i -> i % 2 == 0 ? -i / 2 : (i + 1) / 2).toArray();
        measure("sixty", store, n -> near(n).maxResults(60), sixty);
        measure(
                "hybrid",
                store(SearchMode.HYBRID),
                n -> near(n).query(Integer.toString(n + 2)),
                2,
                0,
                1);
    }

    /// Runs searches near several passages, which must find those at the given offsets.
    private void measure(
            String name,
            PgVectorEmbeddingStore store,
            IntFunction<EmbeddingSearchRequestBuilder> request,
            int... offsets)
            throws SQLException {
        long before = 0;
        // The first pass fills the cache of postings.
        for (int pass = 0; pass < 2; pass++) {
            before = keysRead();
            for (int i = 1; i <= SEARCHES; i++) {
                int n = 270 * i;
                List<String> wanted = new ArrayList<>();
                for (int offset : offsets) {
                    wanted.add("passage " + (n + offset));
                }
                List<String> found =
                        store.search(request.apply(n).build()).matches().stream()
                                .map(match -> match.embedded().text())
                                .toList();
                if (!found.equals(wanted)) {
                    throw new AssertionError(name + " found " + found + " instead of " + wanted);
                }
            }
        }
        System.out.println("keys " + name + " " + (keysRead() - before) / SEARCHES);
    }

    private long keysRead() throws SQLException {
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement();
                ResultSet sum =
                        statement.executeQuery(
                                "SELECT sum(keys_read) FROM pg_stat_statements WHERE query ~ '<=>'")) {
            sum.next();
            return sum.getLong(1);
        }
    }

    private static EmbeddingSearchRequestBuilder near(int n) {
        return EmbeddingSearchRequest.builder().queryEmbedding(point(n + 0.3)).maxResults(3);
    }

    /// The score of a passage that is this many places away.
    private static double score(double places) {
        return (1 + Math.cos(angle(places))) / 2;
    }

    private static Embedding point(double place) {
        return Embedding.from(
                new float[] {(float) Math.cos(angle(place)), (float) Math.sin(angle(place))});
    }

    private static double angle(double place) {
        return Math.PI * place / PASSAGES;
    }
}
