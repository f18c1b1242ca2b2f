package io.quorate.sql.catalog.extension;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.ExtensionPackage;
import io.quorate.sql.type.ResourceLines;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An extension that can be installed, built in or registered. Its files have PostgreSQL's names:
///
/// | File | Holds |
/// |---|---|
/// | `NAME.control` | The parameters |
/// | `NAME--VERSION.control` | The parameters that differ in one version |
/// | `NAME--VERSION.sql` | The script that installs a version |
/// | `NAME--OLD--NEW.sql` | The script that updates a version |
public final class ExtensionSource {
    private final String name;
    private final boolean isBuiltIn;
    private final Set<String> files;
    private final UnaryOperator<String> texts;

    /// The versions that have a script of their own to install them.
    private final SortedSet<String> installable = new TreeSet<>();

    /// For each version, those that one script updates it to.
    private final Map<String, List<String>> updates = new TreeMap<>();

    private ExtensionSource(
            String name, boolean isBuiltIn, Set<String> files, UnaryOperator<String> texts) {
        this.name = name;
        this.isBuiltIn = isBuiltIn;
        this.files = files;
        this.texts = texts;
        for (String file : files) {
            if (file.endsWith(".sql")) {
                String[] versions =
                        file.substring(name.length() + 2, file.length() - 4).split("--", 2);
                List<String> targets = updates.computeIfAbsent(versions[0], _ -> new ArrayList<>());
                if (versions.length == 1) {
                    installable.add(versions[0]);
                } else {
                    targets.add(versions[1]);
                    updates.computeIfAbsent(versions[1], _ -> new ArrayList<>());
                }
            }
        }
    }

    public static ExtensionSource of(ExtensionPackage registered) {
        return new ExtensionSource(
                registered.name(), false, registered.files().keySet(), registered::text);
    }

    private static ExtensionSource of(AvailableExtension builtIn) {
        String name = builtIn.sqlName();
        String control =
                """
                default_version '%s'
                comment '%s'
                trusted %s
                %s
                """
                        .formatted(
                                builtIn.version(),
                                builtIn.comment(),
                                !builtIn.needsSuperuser(),
                                builtIn.isRelocatable() ? "relocatable on" : "schema pg_catalog");
        return new ExtensionSource(
                name,
                true,
                Set.of(name + ".control", name + "--" + builtIn.version() + ".sql"),
                file -> file.endsWith(".control") ? control : builtInScript(name));
    }

    private static String builtInScript(String name) {
        return AvailableExtension.hasScript(name)
                ? String.join("\n", ResourceLines.of(ExtensionSource.class, name + ".sql"))
                : "";
    }

    /// Returns the built-in extensions, and then the registered ones.
    public static List<ExtensionSource> all(Catalog catalog) {
        return Stream.concat(
                        Stream.of(AvailableExtension.values()).map(ExtensionSource::of),
                        ExtensionPackage.all(catalog).map(ExtensionSource::of))
                .toList();
    }

    /// Returns null if no extension of this name is available.
    public static @Nullable ExtensionSource find(String name, Catalog catalog) {
        return all(catalog).stream()
                .filter(each -> each.name.equals(name))
                .findFirst()
                .orElse(null);
    }

    public String name() {
        return name;
    }

    public boolean isBuiltIn() {
        return isBuiltIn;
    }

    /// Returns the parameters of the primary control file.
    public ExtensionControl control() {
        String file = name + ".control";
        return ExtensionControl.EMPTY.with(file, texts.apply(file), true);
    }

    public ExtensionControl controlOf(String version) {
        String file = name + "--" + version + ".control";
        return files.contains(file) ? control().with(file, texts.apply(file), false) : control();
    }

    /// Returns the name of a script's file.
    ///
    /// @param from null for the script that installs the version
    public String scriptFile(@Nullable String from, String to) {
        return name + "--" + (from == null ? "" : from + "--") + to + ".sql";
    }

    public String text(String file) {
        return texts.apply(file);
    }

    /// Returns every version that the name of a script has, in the order of text.
    public Set<String> versions() {
        return updates.keySet();
    }

    /// Returns the version to install first, and then those to update to. The list is empty if no
    /// scripts lead to the target. Of equally short paths, that with the greater first name wins.
    public List<String> installPath(String target) {
        List<String> best = List.of();
        for (String first : installable) {
            List<String> path = updatePath(first, target);
            if (!path.isEmpty() && (best.isEmpty() || path.size() <= best.size())) {
                best = path;
            }
        }
        return best;
    }

    /// Returns the shortest path of versions, with both ends; empty if there is none. Where paths
    /// are equally short, a version follows the predecessor with the smaller name.
    public List<String> updatePath(String from, String to) {
        Map<String, List<String>> paths = new HashMap<>(Map.of(from, List.of(from)));
        SortedSet<String> reached = new TreeSet<>(List.of(from));
        while (!reached.isEmpty() && !paths.containsKey(to)) {
            SortedSet<String> next = new TreeSet<>();
            for (String version : reached) {
                Cancellation.step();
                for (String target : updates.getOrDefault(version, List.of())) {
                    List<String> path = new ArrayList<>(paths.getOrDefault(version, List.of()));
                    path.add(target);
                    if (paths.putIfAbsent(target, path) == null) {
                        next.add(target);
                    }
                }
            }
            reached = next;
        }
        return paths.getOrDefault(to, List.of());
    }
}
