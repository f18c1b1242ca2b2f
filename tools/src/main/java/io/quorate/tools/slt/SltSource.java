package io.quorate.tools.slt;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Files of records, from wherever they were named: a file, a folder, a jar or zip of them.
final class SltSource implements AutoCloseable {
    private final List<FileSystem> archives = new ArrayList<>();
    private final List<Script> scripts = new ArrayList<>();

    /// @param name the path below the folder or archive that was named
    record Script(String name, Path path) {
        Reader open() throws IOException {
            return Files.newBufferedReader(path);
        }

        /// The first two parts of the name, `index/between`; empty for a file at the top.
        String folder() {
            String[] parts = name.split("/");
            return String.join("/", List.of(parts).subList(0, Math.min(2, parts.length - 1)));
        }
    }

    SltSource(List<Path> named) throws IOException {
        for (Path path : named) {
            String name = path.toString();
            if (name.endsWith(".jar") || name.endsWith(".zip")) {
                FileSystem archive = FileSystems.newFileSystem(path);
                archives.add(archive);
                addAllBelow(archive.getPath("/"));
            } else if (Files.isDirectory(path)) {
                addAllBelow(path);
            } else if (Files.notExists(path)) {
                throw new NoSuchFileException(name);
            } else {
                scripts.add(new Script(name, path));
            }
        }
    }

    private void addAllBelow(Path folder) throws IOException {
        try (Stream<Path> inside = Files.walk(folder)) {
            inside.filter(SltSource::isScript)
                    .sorted()
                    .forEach(path ->
                            scripts.add(new Script(folder.relativize(path).toString(), path)));
        }
    }

    private static boolean isScript(Path path) {
        String name = path.toString();
        return name.endsWith(".test") || name.endsWith(".slt");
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
