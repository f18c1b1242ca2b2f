package io.quorate.tests.clients.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.QuorateCluster;
import io.quorate.embedded.junit.QuorateTest;
import io.quorate.testing.LongTier;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@QuorateTest
@LongTier
final class SpringAiTest {
    private static final Path PROGRAM = Path.of("src/test/resources/programs/spring-ai");

    @Test
    @Timeout(600)
    void theVectorStoreWorksWithEachIndexAndDistance(QuorateCluster cluster, @TempDir Path work)
            throws Exception {
        AppDatabase database = AppDatabase.create(cluster, "spring_ai");
        Files.copy(PROGRAM.resolve("pom.xml"), work.resolve("pom.xml"));
        database.run(
                work,
                "mvn",
                "-B",
                "-q",
                "dependency:build-classpath",
                "-Dmdep.outputFile=classpath");
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();

        assertThat(
                        database.run(
                                PROGRAM,
                                java,
                                "-cp",
                                Files.readString(work.resolve("classpath")),
                                "VectorStoreClient.java",
                                database.url(0)))
                .endsWith("passed\n");
        assertThat(
                        database.query(
                                "SELECT count(*) FROM pg_indexes WHERE indexdef ~ 'USING (hnsw|ivfflat)'"))
                .containsExactly("6");
    }
}
