package io.quorate.tools.slt;

import io.quorate.tools.SavedText;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Files of records, from wherever they were named: a file, a folder, a jar or zip of them.
final class SltSource implements AutoCloseable {
    private static final int FILE_BYTES_MAX = 64 << 20;
    private static final Pattern SCRIPT = Pattern.compile("(?is).*\\.(test|test_slow|slt)");
    private static final Pattern ARCHIVE = Pattern.compile("(?is).*\\.(jar|zip)");

    private final List<FileSystem> archives = new ArrayList<>();
    private final List<Script> scripts = new ArrayList<>();

    /// @param name the path below the folder or archive that was named, after the name of that
    ///     if there are several
    /// @param path a folder if that has no file of records
    record Script(String name, Path path) {
        SavedText read() {
            if (Files.isDirectory(path)) {
                return new SavedText.Unreadable(
                        0, "it has no file whose name ends in .slt, .test or .test_slow");
            }
            try {
                return Files.size(path) > FILE_BYTES_MAX
                        ? new SavedText.Unreadable(0, "a file has at most 64 MiB; split it")
                        : SavedText.decode(Files.readAllBytes(path));
            } catch (IOException error) {
                return new SavedText.Unreadable(0, "the file cannot be read: " + error);
            }
        }

        /// The first two parts of the name, `index/between`; empty for a file at the top.
        String folder() {
            String[] parts = name.split("/", -1);
            return String.join("/", List.of(parts).subList(0, Math.min(2, parts.length - 1)));
        }
    }

    SltSource(List<Path> named) throws IOException {
        for (Path path : named) {
            String name = path.toString();
            String prefix = named.size() == 1 ? "" : name + "/";
            if (ARCHIVE.matcher(name).matches()) {
                FileSystem archive = FileSystems.newFileSystem(path);
                archives.add(archive);
                addAllBelow(archive.getPath("/"), name, prefix);
            } else if (Files.isDirectory(path)) {
                addAllBelow(path, name, prefix);
            } else if (Files.notExists(path)) {
                throw new NoSuchFileException(name);
            } else {
                scripts.add(new Script(name, path));
            }
        }
    }

    private void addAllBelow(Path folder, String name, String prefix) throws IOException {
        try (Stream<Path> inside = Files.walk(folder, FileVisitOption.FOLLOW_LINKS)) {
            List<Script> found =
                    inside.filter(path ->
                                    SCRIPT.matcher(path.toString()).matches()
                                            && !Files.isDirectory(path))
                            .sorted()
                            .map(path -> new Script(prefix + folder.relativize(path), path))
                            .toList();
            scripts.addAll(found.isEmpty() ? List.of(new Script(name, folder)) : found);
        }
    }

    /// Every `step`th file of each folder, beginning with its first.
    List<Script> scripts(int step) {
        Map<String, Integer> seen = new TreeMap<>();
        return scripts.stream()
                .filter(script -> (seen.merge(script.folder(), 1, Integer::sum) - 1) % step == 0)
                .toList();
    }

    @Override
    public void close() throws IOException {
        for (FileSystem archive : archives) {
            archive.close();
        }
    }
}
