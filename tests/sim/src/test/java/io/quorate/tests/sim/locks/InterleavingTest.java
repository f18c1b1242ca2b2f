package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// Sessions on three gateways wait, fail and succeed as they do on PostgreSQL.
class InterleavingTest {
    private SimulatedDatabase database = new SimulatedDatabase(1);

    @TestFactory
    Stream<DynamicTest> scripts() {
        String only = System.getProperty("quorate.scripts", "");
        return Interleaving.files().stream()
                .filter(file -> file.getFileName().toString().matches("(" + only + ").*"))
                .flatMap(file -> Interleaving.read(file).stream())
                .map(script -> dynamicTest(script.name(), () -> check(script)));
    }

    @AfterEach
    void close() {
        database.close();
    }

    private void check(Interleaving script) {
        Interleaving answered;
        try {
            answered = script.run(database);
        } catch (AssertionError stuck) {
            // Its sessions are in the way of the next script.
            database.close();
            database = new SimulatedDatabase(1);
            throw stuck;
        }
        assertThat(answered.lines()).as(script.name()).containsExactlyElementsOf(script.lines());
    }
}
