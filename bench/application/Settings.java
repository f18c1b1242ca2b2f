import java.util.Arrays;
import java.util.List;

/// The environment variables that the head of application.sh describes.
record Settings(
        List<Workload.Kind> kinds,
        List<Client.Mode> modes,
        long seed,
        int passes,
        int earlySeconds,
        int warmSeconds,
        int measureSeconds) {
    static Settings read(Workload workload) {
        List<Workload.Kind> kinds = words("KINDS").stream().map(workload::kind).toList();
        List<Client.Mode> modes = words("MODES").stream().map(Settings::mode).toList();
        return new Settings(
                kinds.isEmpty() ? workload.kinds() : kinds,
                modes.isEmpty() ? List.of(Client.Mode.values()) : modes,
                readSeed(),
                number("PASSES", 0, 0),
                number("EARLY_SECONDS", 45, 0),
                number("WARM_SECONDS", 200, 0),
                number("MEASURE_SECONDS", 30, 1));
    }

    static int readSeed() {
        // A second run on the same tables must not insert the same keys.
        int seed =
                text("LOAD", "yes").equals("yes")
                        ? 1
                        : (int) (System.currentTimeMillis() % Integer.MAX_VALUE);
        return number("SEED", seed, 0);
    }

    static String text(String name, String otherwise) {
        String value = System.getenv(name);
        return value == null || value.isBlank() ? otherwise : value.strip();
    }

    static List<String> words(String name) {
        String value = text(name, "");
        return value.isEmpty() ? List.of() : Arrays.stream(value.split("\\s+")).distinct().toList();
    }

    static int number(String name, int otherwise, int min) {
        String value = text(name, Integer.toString(otherwise));
        if (!value.matches("\\d+") || Integer.parseInt(value) < min) {
            throw new IllegalArgumentException(
                    name + " is a number from " + min + ", not " + value);
        }
        return Integer.parseInt(value);
    }

    private static Client.Mode mode(String name) {
        return Arrays.stream(Client.Mode.values())
                .filter(mode -> mode.toString().equals(name))
                .findAny()
                .orElseThrow(() ->
                        new IllegalArgumentException("MODES takes literals and jdbc, not " + name));
    }
}
