package io.quorate.tests.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The tarball, unpacked read-only under a path with spaces. Its commands run through a chain of symlinks, as a user
/// other than root, with neither Maven nor a compiler, and on the modules of a Java runtime only.
final class Installation {
    static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();

    private static final String VERSION = System.getProperty("quorate.version");
    static final Path TARBALL = CHECKOUT.resolve("server/target/quorate-" + VERSION + ".tar.gz");
    private static final Path JDK = Path.of(System.getProperty("java.home"));
    private static final String JAVA_OPTIONS =
            "-XX:TieredStopAtLevel=1 --limit-modules=java.se,jdk.unsupported,jdk.management,jdk.net";

    final Path home;
    final Path workingDirectory;
    private final Path runtime;
    private final Path bin;
    private final List<String> launcher = new ArrayList<>();

    Installation(Path directory) throws IOException {
        Path prefix = Files.createDirectory(directory.resolve("my programs"));

        Subprocess.run("tar", "-xpzf", TARBALL.toString(), "-C", prefix.toString());
        home = prefix.resolve("quorate-" + VERSION);
        Subprocess.run("chmod", "-R", "a-w", home.toString());

        runtime = directory.resolve("java runtime");
        Path runtimeBin = Files.createDirectories(runtime.resolve("bin"));
        Files.createSymbolicLink(runtimeBin.resolve("java"), JDK.resolve("bin/java"));
        Files.createSymbolicLink(runtime.resolve("release"), JDK.resolve("release"));

        bin = Files.createDirectory(directory.resolve("bin"));
        addTools("bash", "dirname", "readlink", "sed", "grep");
        Files.createSymbolicLink(directory.resolve("current"), home);
        Files.createSymbolicLink(bin.resolve("quorate"), Path.of("../current/bin/quorate"));

        workingDirectory = Files.createDirectory(directory.resolve("my data"));
        for (Path each : List.of(directory, prefix, runtime, runtimeBin, bin)) {
            Files.setPosixFilePermissions(each, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        if (Subprocess.run("id", "-u").strip().equals("0")) {
            Subprocess.run("chown", "10001:10001", workingDirectory.toString());
            launcher.addAll(List.of("setpriv", "--reuid=10001", "--regid=10001", "--clear-groups"));
        }
        launcher.add(bin.resolve("quorate").toString());
    }

    /// Puts programs of this machine on the installation's `PATH`.
    void addTools(String... tools) throws IOException {
        for (String tool : tools) {
            Path found = Path.of(Subprocess.run("sh", "-c", "command -v " + tool).strip());
            Files.createSymbolicLink(bin.resolve(tool), found);
        }
    }

    ProcessBuilder quorate(Map<String, String> environment, String... arguments) {
        ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(launcher));
        builder.command().addAll(List.of(arguments));
        builder.environment().clear();
        builder.environment().put("PATH", bin.toString());
        builder.environment().put("JAVA_HOME", runtime.toString());
        builder.environment().put("QUORATE_JAVA_OPTS", JAVA_OPTIONS);
        builder.environment().putAll(environment);
        return builder.directory(workingDirectory.toFile());
    }

    /// Removes the links and the read-only mode, which would disturb the deletion of the temporary directory.
    void uninstall() throws IOException {
        Subprocess.run("chmod", "-R", "u+w", home.toString());
        Subprocess.run("rm", "-r", bin.toString(), runtime.toString());
    }
}
