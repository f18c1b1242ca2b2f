package io.quorate.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.labs.LabScript;
import io.quorate.testing.LongTier;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The pages of the labs in Chromium, opened as files.
@LongTier
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LabPageTest {
    private static final String LEFT_ARROW_KEY = "\uE012";

    @TempDir Path directory;
    private Browser browser;

    @BeforeAll
    void startBrowser() throws Exception {
        browser = new Browser();
    }

    @AfterEach
    void noScriptHasFailed() throws Exception {
        assertThat(browser.errors()).isEmpty();
    }

    @AfterAll
    void stopBrowser() throws IOException {
        if (browser != null) {
            browser.close();
        }
    }

    @Test
    void showsTheLogsBeforeAndAfterTheirRepair() throws Exception {
        open(lab("log-conflict"));
        browser.screenshot("lab-start");
        browser.click("//button[@id='next']");
        assertThat(text("#position")).startsWith("Step 2 of");
        browser.type("//body", LEFT_ARROW_KEY);
        assertThat(text("#position")).startsWith("Step 1 of");

        goTo("The logs before");
        assertThat(text("#nodes")).contains("4/t1", "x = 3", "4/t2", "x = 4", "leader in term 2");
        browser.screenshot("lab-conflict");
        goTo("truncates");
        assertThat(text("#nodes")).doesNotContain("4/t1", "x = 3");
        assertThat(text(".entry.changed")).contains("3/t2");
        browser.screenshot("lab-repair");
    }

    @Test
    void showsLocksLostMessagesAndTheAnomaly() throws Exception {
        open(lab("two-phase-crash").withRuleOff());
        assertThat(text("#rule")).startsWith("Rule turned off");
        goTo("is killed");
        assertThat(text("#nodes"))
                .contains("n1 is down", "row 2 is prewritten by txn A, whose primary is row 1")
                .contains("prewrite row 2 = 130", "commit row 1 = 70");
        assertThat(text("#steps"))
                .contains("Commit row 2 for txn A LOST")
                .doesNotContain("AppendEntries");
        browser.screenshot("lab-locks");

        browser.click("//input[@id='details']");
        assertThat(text("#steps")).contains("AppendEntries");
        assertThat(text("#current")).contains("is killed");
        browser.click("//button[@id='anomaly']");
        assertThat(text("#current")).contains("FAILED", "reader got 70, 100");
        browser.screenshot("lab-anomaly");
    }

    @Test
    void aModelSaysSoAndExplainsItsMessages() throws Exception {
        open(lab("handshake"));
        assertThat(text("body"))
                .contains("Quorate does not use this protocol")
                .doesNotContain("Raft");
        goTo("SYN-ACK");
        assertThat(text("#current")).contains("The server returns x");
    }

    @ParameterizedTest
    @MethodSource("io.quorate.labs.LabScript#all")
    void drawsEveryStep(LabScript lab) throws Exception {
        open(lab);
        browser.evaluate(
                "document.querySelectorAll('#steps li').forEach(() => document.getElementById('next').click())");
        assertThat(text("#position")).matches("Step (\\d+) of \\1");
        assertThat(browser.evaluate("document.querySelectorAll('.arrow').length").asInt())
                .isPositive();
        browser.screenshot("lab-" + lab.id());
    }

    private static LabScript lab(String id) {
        return LabScript.all().stream()
                .filter(lab -> lab.id().equals(id))
                .findFirst()
                .orElseThrow();
    }

    private void open(LabScript lab) throws Exception {
        Path file = directory.resolve(lab.id() + ".html");
        try (Writer page = Files.newBufferedWriter(file)) {
            lab.run(1, new PrintWriter(Writer.nullWriter()), page);
        }
        browser.open(file.toUri().toString());
    }

    private void goTo(String step) throws Exception {
        assertThat(text("#steps")).contains(step);
        browser.click("//ol/li[contains(., '" + step + "')]");
        browser.evaluate("scrollTo(0, 0)");
    }

    private String text(String selector) throws Exception {
        return browser.evaluate("document.querySelector('" + selector + "').innerText").asText();
    }
}
