import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import org.springframework.ai.document.Document;
import org.springframework.ai.embedding.Embedding;
import org.springframework.ai.embedding.EmbeddingModel;
import org.springframework.ai.embedding.EmbeddingRequest;
import org.springframework.ai.embedding.EmbeddingResponse;
import org.springframework.ai.vectorstore.SearchRequest;
import org.springframework.ai.vectorstore.pgvector.PgVectorStore;
import org.springframework.ai.vectorstore.pgvector.PgVectorStore.PgDistanceType;
import org.springframework.ai.vectorstore.pgvector.PgVectorStore.PgIndexType;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/// Uses Spring AI's vector store with each of its indexes and distances. The argument is a JDBC URL.
public final class VectorStoreClient {
    private static final int DOCUMENTS = 30;

    public static void main(String[] arguments) {
        JdbcTemplate jdbc =
                new JdbcTemplate(
                        new SingleConnectionDataSource(
                                arguments[0],
                                System.getenv("PGUSER"),
                                System.getenv("PGPASSWORD"),
                                true));
        for (PgIndexType index : PgIndexType.values()) {
            for (PgDistanceType distance : PgDistanceType.values()) {
                PgVectorStore.PgVectorStoreBuilder builder =
                        PgVectorStore.builder(jdbc, new Angles())
                                .vectorTableName((index + "_" + distance).toLowerCase(Locale.ROOT))
                                .indexType(index)
                                .distanceType(distance)
                                .dimensions(2)
                                .initializeSchema(true);
                builder.build().afterPropertiesSet();

                // A restarted application finds the schema, and validates it.
                PgVectorStore store = builder.vectorTableValidationsEnabled(true).build();
                store.afterPropertiesSet();
                use(store);
            }
        }
        System.out.println("passed");
    }

    private static void use(PgVectorStore store) {
        List<Document> documents = new ArrayList<>();
        for (int n = 0; n < DOCUMENTS; n++) {
            documents.add(document(n, 10 * n));
        }
        store.add(documents);
        expect(store, near(52), "50", "60", "40");
        expect(store, near(52).filterExpression("kind == 'even' && n >= 5"), "60", "80", "100");
        expect(store, near(52).filterExpression("n in [3, 7]"), "70", "30");
        expect(store, near(50).similarityThreshold(0.99), "50");

        store.add(List.of(document(20, 53)));
        store.delete(List.of(documents.get(5).getId()));
        expect(store, near(52), "53", "60", "40");
        store.delete("kind == 'even'");
        expect(store, near(52), "70", "30", "90");
    }

    private static Document document(int n, int degrees) {
        return new Document(
                new UUID(0, n).toString(),
                Integer.toString(degrees),
                Map.of("n", n, "kind", n % 2 == 0 ? "even" : "odd"));
    }

    private static SearchRequest.Builder near(int degrees) {
        return SearchRequest.builder().query(Integer.toString(degrees)).topK(3);
    }

    private static void expect(
            PgVectorStore store, SearchRequest.Builder request, String... texts) {
        List<String> found =
                store.similaritySearch(request.build()).stream().map(Document::getText).toList();
        if (!found.equals(List.of(texts))) {
            throw new AssertionError(
                    store.getDistanceType() + ": " + request.build() + " found " + found);
        }
    }

    /// Embeds a number of degrees as that point of the unit circle.
    private static final class Angles implements EmbeddingModel {
        @Override
        public EmbeddingResponse call(EmbeddingRequest request) {
            List<Embedding> points = new ArrayList<>();
            for (String text : request.getInstructions()) {
                double angle = Math.toRadians(Integer.parseInt(text));
                points.add(
                        new Embedding(
                                new float[] {(float) Math.cos(angle), (float) Math.sin(angle)},
                                points.size()));
            }
            return new EmbeddingResponse(points);
        }

        @Override
        public float[] embed(Document document) {
            return embed(document.getText());
        }
    }
}
