package io.quorate.tests.cluster.guides;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;

/// Translates between the ports that the guides name and free ones. Neighbours stay neighbours, because the guides add
/// a node's number to a port. The free ones have four digits too, so that tables in the output keep their widths.
final class Ports {
    private static final List<Integer> RANGE_STARTS = List.of(5430, 7430, 8430);
    private static final int RANGE_LENGTH = 7;
    private static final int ATTEMPTS_MAX = 100;
    private static final Pattern NUMBER = Pattern.compile("\\b\\d+\\b");
    private static final Pattern PRINTED_PORT =
            Pattern.compile("(?<=127\\.0\\.0\\.1:|port[ =]|-p )\\d+");

    private final Map<String, String> actualByNamed = new HashMap<>();
    private final Map<String, String> namedByActual = new HashMap<>();

    Ports() throws IOException {
        int next = freeRange(RANGE_STARTS.size() * RANGE_LENGTH);
        for (int start : RANGE_STARTS) {
            for (int named = start; named < start + RANGE_LENGTH; named++) {
                assign(named, next++);
            }
        }
    }

    void assign(int named, int actual) {
        actualByNamed.put(Integer.toString(named), Integer.toString(actual));
        namedByActual.put(Integer.toString(actual), Integer.toString(named));
    }

    String toActual(String command) {
        return translate(command, NUMBER, actualByNamed);
    }

    String toNamed(String output) {
        return translate(output, PRINTED_PORT, namedByActual);
    }

    private static String translate(String text, Pattern port, Map<String, String> ports) {
        return port.matcher(text)
                .replaceAll(found -> ports.getOrDefault(found.group(), found.group()));
    }

    private static int freeRange(int length) throws IOException {
        for (int attempt = 1; ; attempt++) {
            int first = ThreadLocalRandom.current().nextInt(8500, 10_000 - length);
            try {
                for (int port = first; port < first + length; port++) {
                    new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
                }
                return first;
            } catch (BindException taken) {
                if (attempt == ATTEMPTS_MAX) {
                    throw taken;
                }
            }
        }
    }
}
