package io.quorate.tests.tidy;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The project's own classes and sources.
final class Code {
    /// The modules with production code, in their only allowed order of dependency. Maven orders those under `sql`,
    /// and `node`, whose packages are named `server`.
    static final List<String> MODULES =
            List.of(
                    "tools",
                    "common",
                    "sim",
                    "raftstore",
                    "tso",
                    "region",
                    "txn",
                    "sql",
                    "pgwire",
                    "labs",
                    "server",
                    "embedded");

    private static final Pattern MODULE = Pattern.compile("<module>(.*?)</module>");

    private Code() {}

    /// The folder of the whole project: the one above that holds `quorate` and `pom.xml`.
    static Path root() {
        Path folder = Path.of("").toAbsolutePath();
        while (!Files.exists(folder.resolve("quorate"))
                || !Files.exists(folder.resolve("pom.xml"))) {
            Path parent = folder.getParent();
            if (parent == null) {
                throw new IllegalStateException("the tests run inside the project");
            }
            folder = parent;
        }
        return folder;
    }

    /// The production classes of all modules.
    static JavaClasses production() {
        return Production.CLASSES;
    }

    /// Imported once, on first use, because that takes many seconds.
    private static final class Production {
        static final JavaClasses CLASSES = importProduction();
    }

    private static JavaClasses importProduction() {
        return new ClassFileImporter().importPaths(classFolders(root()));
    }

    /// The folders of a checkout's Maven modules.
    static List<String> moduleFolders(Path root) {
        return MODULE.matcher(read(root.resolve("pom.xml")))
                .results()
                .map(module -> module.group(1))
                .toList();
    }

    /// The folders of a checkout's production classes. Throws if a module is not built.
    static List<Path> classFolders(Path root) {
        List<Path> folders =
                moduleFolders(root).stream()
                        .filter(module -> !module.startsWith("tests/"))
                        .filter(module -> !module.equals("embedded-shaded"))
                        .map(module -> root.resolve(module).resolve("target/classes"))
                        .toList();
        for (Path folder : folders) {
            if (!Files.isDirectory(folder)) {
                throw new IllegalStateException(folder + " is not built");
            }
        }
        return folders;
    }

    /// Every Java source of the project, tests included, in order of path.
    static List<Path> sources() {
        return sourcesIn(root()).sorted().toList();
    }

    /// Stays out of `target`, where the modules that are built meanwhile create and delete files.
    private static Stream<Path> sourcesIn(Path path) {
        if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            return Stream.of(path).filter(file -> file.toString().endsWith(".java"));
        }
        try (Stream<Path> entries = Files.list(path)) {
            return entries.filter(entry -> !entry.endsWith("target")).toList().stream()
                    .flatMap(Code::sourcesIn);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The module a package belongs to: the third part of its name.
    static String moduleOf(String packageName) {
        String[] parts = packageName.split("\\.");
        return parts.length > 2 ? parts[2] : "";
    }
}
