import java.util.List;
import java.util.Objects;

/// Reads the system properties in which `bench/run` passes its options, which it has checked.
final class Settings {
    private Settings() {}

    static List<String> words(String name) {
        return List.of(text(name).split(","));
    }

    static int number(String name) {
        return Integer.parseInt(text(name));
    }

    private static String text(String name) {
        return Objects.requireNonNull(System.getProperty("bench." + name), name);
    }
}
