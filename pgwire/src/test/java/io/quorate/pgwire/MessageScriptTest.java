package io.quorate.pgwire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// Runs the scripts in `messages/`. A block is a list of [Messages], sent in one write, then `----` and
/// the replies, one line for each Query or Sync. Three more commands:
///
/// - `Connect name=value & ...` starts a new session (`minor` is the protocol's minor version);
/// - `Open` opens a new socket and sends nothing;
/// - `Until REPLY...` names the replies to wait for, instead of one `Ready` for each Query or Sync.
///
/// The replies are PostgreSQL 15's, except in `differences.txt`. `-Dquorate.reference.port=N` runs the
/// scripts on a local PostgreSQL that trusts the user `postgres`, in a scratch database. Only such a run
/// rewrites them, with `-Dregenerate=true`.
final class MessageScriptTest {
    private static final Integer REFERENCE_PORT = Integer.getInteger("quorate.reference.port");
    private static final String SCRATCH = "quorate_message_scripts";

    private WireClient client;

    @TestFactory
    Stream<DynamicTest> repliesAreAsWritten() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("src/test/resources/messages"))) {
            return files.sorted().toList().stream()
                    .filter(file -> REFERENCE_PORT == null || !file.endsWith("differences.txt"))
                    .map(file ->
                            DynamicTest.dynamicTest(
                                    file.getFileName().toString(), () -> check(file)));
        }
    }

    private void check(Path file) throws IOException {
        List<String> blocks = List.of(Files.readString(file).strip().split("\n\n"));
        List<String> actual = REFERENCE_PORT == null ? runOnQuorate(blocks) : runOnPostgres(blocks);
        if (REFERENCE_PORT != null && Boolean.getBoolean("regenerate")) {
            Files.writeString(file, String.join("\n\n", actual) + "\n");
            return;
        }
        StringBuilder differences = new StringBuilder();
        for (int i = 0; i < blocks.size(); i++) {
            if (!blocks.get(i).equals(actual.get(i))) {
                differences
                        .append("\n\n")
                        .append(blocks.get(i))
                        .append("\n---- but was")
                        .append(actual.get(i).split("\n----", 2)[1]);
            }
        }
        assertThat(differences.toString()).isEmpty();
    }

    private List<String> runOnQuorate(List<String> blocks) throws IOException {
        try (PgServer server = TestServer.start()) {
            return run(blocks, server.port(), TestServer.LOGIN);
        }
    }

    private List<String> runOnPostgres(List<String> blocks) throws IOException {
        try (WireClient admin = TestServer.connect(REFERENCE_PORT, Map.of("user", "postgres"))) {
            admin.send(Messages.encode("Query CREATE DATABASE " + SCRATCH));
            assertThat(admin.readUntil("Ready")).startsWith("CREATE DATABASE");
            try {
                return run(blocks, REFERENCE_PORT, Map.of("user", "postgres", "database", SCRATCH));
            } finally {
                admin.send(Messages.encode("Query DROP DATABASE " + SCRATCH + " (FORCE)"));
                admin.readUntil("Ready");
            }
        }
    }

    private List<String> run(List<String> blocks, int port, Map<String, String> login)
            throws IOException {
        List<String> actual = new ArrayList<>();
        client = TestServer.connect(port, login);
        try {
            for (String block : blocks) {
                String input = block.split("\n----")[0];
                try {
                    actual.add(
                            input + "\n----\n" + String.join("\n", exchange(input, port, login)));
                } catch (SocketTimeoutException hang) {
                    throw new AssertionError("no reply to\n" + input, hang);
                }
            }
        } finally {
            client.close();
        }
        return actual;
    }

    private List<String> exchange(String input, int port, Map<String, String> login)
            throws IOException {
        List<String> replies = new ArrayList<>();
        List<String> awaited = new ArrayList<>();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (String line : input.lines().filter(each -> !each.startsWith("#")).toList()) {
            String command = line.split(" ")[0];
            String rest = line.substring(command.length()).strip();
            switch (command) {
                case "Open" -> reopen(port);
                case "Connect" -> {
                    reopen(port);
                    replies.add(startUp(rest, login));
                }
                case "Until" -> awaited = List.of(rest.split(" "));
                case "Query", "Sync" -> {
                    out.writeBytes(Messages.encode(line));
                    awaited.add("Ready");
                }
                default -> out.writeBytes(Messages.encode(line));
            }
        }
        client.send(out.toByteArray());
        for (String prefix : awaited) {
            replies.add(String.join("; ", client.readUntil(prefix)));
        }
        return replies;
    }

    private void reopen(int port) throws IOException {
        client.close();
        client = new WireClient(port);
    }

    private String startUp(String assignments, Map<String, String> login) throws IOException {
        Map<String, String> parameters = new LinkedHashMap<>(login);
        for (String assignment : assignments.split(" & ")) {
            String[] parts = assignment.split("=", 2);
            if (parts.length == 2) {
                parameters.put(parts[0], parts[1]);
            }
        }
        String minor = parameters.remove("minor");
        client.send(Messages.startup(minor == null ? 0 : Integer.parseInt(minor), parameters));
        List<String> replies = client.readUntil("Ready");
        replies.removeIf(reply -> reply.matches("Status .*|Key|Authenticated"));
        return String.join("; ", replies);
    }
}
