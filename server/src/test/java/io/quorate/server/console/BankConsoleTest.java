package io.quorate.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.tools.bank.cluster.FreePorts;
import java.io.BufferedReader;
import java.io.PipedReader;
import java.io.PipedWriter;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The console of the bank demo serves every page of a node's console, and takes each request once.
@Timeout(400)
@LongTier
final class BankConsoleTest {
    private static final String JSON = "Content-Type: application/json";

    @Test
    void otherPagesReachANodeAndADoubleClickKillsOnce(@TempDir Path directory) throws Exception {
        int port = FreePorts.take(1).getFirst();
        PipedReader printed = new PipedReader(1 << 20);
        PrintWriter out = new PrintWriter(new PipedWriter(printed));
        FutureTask<Integer> demo =
                new FutureTask<>(() -> {
                    try (out) {
                        return QuorateCommand.run(
                                out,
                                "demo",
                                "bank",
                                "--console",
                                "--http-port=" + port,
                                "--seconds=300",
                                "--workers=4",
                                "--data=" + directory);
                    }
                });
        Thread.ofPlatform().start(demo);
        String url =
                new BufferedReader(printed)
                        .lines()
                        .filter(line -> line.contains("http://"))
                        .findFirst()
                        .orElseThrow();

        try {
            assertThat(url).endsWith(":" + port);
            for (String route : PageRoutes.ALL) {
                assertThat(answer(port, route, "").status()).as(route).isEqualTo(200);
            }
            assertThat(answer(port, "POST /api/cancel-job", "{\"id\": 77}").body())
                    .contains("job 77");
            killByDoubleClick(port);
        } finally {
            ServedCluster.send(port, "POST /api/bank/finish", "{}", JSON);
            demo.get();
        }
    }

    private static void killByDoubleClick(int port) throws Exception {
        try (Browser browser = new Browser()) {
            browser.open("http://127.0.0.1:" + port);
            browser.await("accounts hold");
            browser.doubleClick("//button[@aria-label='Kill node 3']");
            browser.await("does not hear from it");
            assertThat(browser.await("killed")).doesNotContain("Not done");
            assertThat(
                            browser.evaluate(
                                            "performance.getEntriesByName(location.origin + '/api/bank/outage').length")
                                    .asInt())
                    .isOne();
            browser.screenshot("double-click");
            browser.click("//button[@aria-label='Repair node 3']");
            assertThat(browser.errors()).isEmpty();
        }
    }

    /// Asks again, as the page does, while the node is too slow to answer.
    private static ServedCluster.Reply answer(int port, String route, String body)
            throws Exception {
        for (int attempt = 1; ; attempt++) {
            ServedCluster.Reply reply = ServedCluster.send(port, route, body, JSON);
            if (reply.status() != 503 || attempt == 10) {
                return reply;
            }
        }
    }
}
