package io.quorate.tests.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Which part of the code may know which other part.
class LayoutTest {
    private static final String OWN = "io.quorate.";
    private static final Pattern PACKAGE = Pattern.compile("\\bpackage (io\\.quorate[\\w.]*);");
    private static final Pattern OWN_IMPORT =
            Pattern.compile("\nimport (?:static )?(io\\.quorate(?:\\.[a-z]\\w*)+)");

    private static final Pattern SQL_MODULE = Pattern.compile("<module>(sql/\\w+)</module>");

    /// The modules of `sql` that know nothing of the cluster, each with all that it may use.
    private static final Map<String, Set<String>> SQL_WITHOUT_CLUSTER =
            Map.of(
                    "sql/parser",
                    Set.of("common"),
                    "sql/types",
                    Set.of("common"),
                    "sql/functions",
                    Set.of("common", "sql/types"));

    /// Third-party packages and the only packages of ours that may use them.
    private static final Map<String, List<String>> THIRD_PARTY =
            Map.ofEntries(
                    Map.entry("org.apache.calcite", List.of("io.quorate.sql.optimize")),
                    Map.entry("org.rocksdb", List.of("io.quorate.region.engine")),
                    Map.entry("io.netty", List.of("io.quorate.pgwire", "io.quorate.server.net")),
                    Map.entry(
                            "org.bouncycastle",
                            List.of(
                                    "io.quorate.server.security",
                                    "io.quorate.sql.function.crypto")),
                    Map.entry(
                            "io.prometheus",
                            List.of("io.quorate.common.metrics", "io.quorate.server.monitor")),
                    Map.entry("software.amazon", List.of("io.quorate.server.backup.storage")),
                    Map.entry("io.opentelemetry", List.of("io.quorate.server.tracing")),
                    Map.entry("picocli", List.of("io.quorate.server.cli", "io.quorate.tools.slt")),
                    Map.entry("org.jline", List.of("io.quorate.server.cli.shell")),
                    Map.entry("com.zaxxer.hikari", List.of("io.quorate.tools.bank")),
                    Map.entry(
                            "org.postgresql",
                            List.of(
                                    "io.quorate.server",
                                    "io.quorate.tools",
                                    "io.quorate.embedded")));

    /// Where the machine's own time, chance, threads, files and sockets may be touched.
    private static final List<String> MACHINE =
            List.of(
                    "io.quorate.common.env",
                    "io.quorate.region.engine",
                    "io.quorate.pgwire",
                    "io.quorate.server",
                    "io.quorate.tools",
                    "io.quorate.embedded",
                    "io.quorate.sim");

    /// The ways to evaluate stored expressions outside of a client's own statement, and the only
    /// classes that may use them. `BuildPlan`, `RowFilters` and `ServiceFactory` (for ANALYZE) evaluate
    /// without a session, where no user's code can run. `firstRowAsCaller` validates the checks that
    /// the running statement adds, and those of a domain inside `actAsOwnerOf`.
    private static final Map<String, Set<String>> STORED_CODE =
            Map.of(
                    "RowConversion.<init>", Set.of("StoredCode", "BuildPlan"),
                    "ComputedColumns.<init>", Set.of("StoredCode", "BuildPlan", "RowFilters"),
                    "Binder.conversion", Set.of("StoredCode"),
                    "Binder.revalidation", Set.of("StoredCode"),
                    "Binder.bindMaterialized", Set.of("StoredCode"),
                    "Binder.generatedOf", Set.of("StoredCode", "RowFilters", "ServiceFactory"),
                    "SessionRoles.restricted", Set.of("StoredCode"),
                    "StatementPlanner.planForSystem", Set.of("SchemaChange", "StatementPlanner"),
                    "DdlSession.firstRowAsCaller", Set.of("ConstraintChanges", "DomainValues"));

    private static JavaClasses classes;

    @BeforeAll
    static void load() {
        classes = Code.production();
        assertThat(classes.size())
                .as("the project is built before it is judged")
                .isGreaterThan(100);
    }

    @Test
    void modulesDependOnEarlierOnesOnly() {
        List<String> wrong = new ArrayList<>();
        forEachOwnDependency((from, to) -> {
            int fromOrder = Code.MODULES.indexOf(Code.moduleOf(from.getPackageName()));
            int toOrder = Code.MODULES.indexOf(Code.moduleOf(to.getPackageName()));
            if (toOrder > fromOrder) {
                wrong.add(from.getName() + " -> " + to.getName());
            }
        });
        assertThat(wrong).isEmpty();
    }

    @Test
    void modulesSeeEachOtherThroughTheirDoorsOnly() {
        Set<String> wrong = new TreeSet<>();
        forEachOwnDependency((from, to) -> {
            String fromModule = Code.moduleOf(from.getPackageName());
            String toModule = Code.moduleOf(to.getPackageName());
            String toPackage = to.getPackageName();
            // The tools are clients of the database: only the command line starts them. The
            // module's
            // root package has what all clients share.
            boolean door =
                    toModule.equals("tools")
                            ? from.getPackageName().startsWith(OWN + "server.cli")
                                    || toPackage.equals(OWN + toModule)
                            : toPackage.equals(OWN + toModule)
                                    || toPackage.equals(OWN + toModule + ".api")
                                    || toPackage.startsWith(OWN + toModule + ".internal")
                                    || toPackage.equals(OWN + "server.node");
            if (!fromModule.equals(toModule)
                    && !door
                    && !toModule.equals("common")
                    && !toModule.equals("sim")) {
                wrong.add(from.getName() + " -> " + to.getName());
            }
        });
        assertThat(wrong).isEmpty();
    }

    @Test
    void sqlModulesUseOnlyEarlierOnes() {
        List<String> order =
                SQL_MODULE
                        .matcher(Code.read(Code.root().resolve("pom.xml")))
                        .results()
                        .map(match -> match.group(1))
                        .toList();
        Set<String> uses = new TreeSet<>();
        Set<String> wrong = new TreeSet<>();
        forEachOwnDependency((from, to) -> {
            String user = mavenModuleOf(from);
            String used = mavenModuleOf(to);
            if (order.contains(user) && !user.equals(used)) {
                uses.add(user + " -> " + used);
                Set<String> only = SQL_WITHOUT_CLUSTER.get(user);
                if (only != null
                        ? !only.contains(used)
                        : order.indexOf(used) > order.indexOf(user)) {
                    wrong.add(from.getName() + " -> " + to.getName());
                }
            }
        });
        assertThat(uses).contains("sql/functions -> sql/types", "sql/engine -> txn");
        assertThat(wrong).isEmpty();
    }

    private static String mavenModuleOf(JavaClass type) {
        Path file = Path.of(type.getSource().orElseThrow().getUri());
        return Code.root().relativize(file).toString().replaceFirst("/target/.*", "");
    }

    @Test
    void noPackageIsInACycle() {
        Map<String, Set<String>> uses = importedPackages();
        forEachOwnDependency((from, to) -> {
            if (!from.getPackageName().equals(to.getPackageName())) {
                uses.computeIfAbsent(from.getPackageName(), _ -> new TreeSet<>())
                        .add(to.getPackageName());
            }
        });
        List<String> cyclic = new ArrayList<>();
        for (String start : uses.keySet()) {
            if (reaches(uses, start)) {
                cyclic.add(start);
            }
        }
        assertThat(cyclic).isEmpty();
    }

    /// The packages that each production package imports. Class files lack the imports that serve only comments or
    /// inlined constants, and those that an inherited member shadows.
    private static Map<String, Set<String>> importedPackages() {
        Map<String, Set<String>> imported = new TreeMap<>();
        for (Path file : Code.sources()) {
            if (!file.toString().contains("/src/main/java/io/quorate/")) {
                continue;
            }
            String source = Code.read(file);
            String from = PACKAGE.matcher(source).results().findFirst().orElseThrow().group(1);
            Set<String> targets = imported.computeIfAbsent(from, _ -> new TreeSet<>());
            OWN_IMPORT.matcher(source).results().forEach(match -> targets.add(match.group(1)));
            targets.remove(from);
        }
        assertThat(imported.get(OWN + "sql.parse")).contains(OWN + "sql.parse.ast");
        return imported;
    }

    @Test
    void thePlanSeparatesOptimizerAndExecutor() {
        Set<String> wrong = new TreeSet<>();
        forEachOwnDependency((from, to) -> {
            boolean toExecutor = isInSql(to, "exec");
            boolean toOptimizer = isInSql(to, "optimize");
            boolean foldsConstants = to.getSimpleName().equals("Folding");
            if ((isInSql(from, "plan") && (toExecutor || toOptimizer))
                    || (isInSql(from, "optimize") && toExecutor && !foldsConstants)
                    || (isInSql(from, "exec") && toOptimizer)) {
                wrong.add(from.getName() + " -> " + to.getName());
            }
        });
        assertThat(wrong).isEmpty();
    }

    @Test
    void onlyClassesThatAssembleSessionsTakeAllServices() {
        Set<String> users = new TreeSet<>();
        forEachOwnDependency((from, to) -> {
            if (to.getName().equals(OWN + "sql.session.service.Services")
                    && !from.getName().startsWith(to.getName())) {
                users.add(from.getPackageName());
            }
        });
        assertThat(users).containsExactly(OWN + "sql", OWN + "sql.session");
    }

    private static boolean isInSql(JavaClass type, String stage) {
        return type.getName().startsWith(OWN + "sql." + stage + ".");
    }

    @Test
    void librariesStayWhereTheyBelong() {
        Set<String> wrong = new TreeSet<>();
        for (JavaClass from : classes) {
            for (Dependency dependency : from.getDirectDependenciesFromSelf()) {
                String target = dependency.getTargetClass().getBaseComponentType().getName();
                THIRD_PARTY.forEach((library, homes) -> {
                    if (target.startsWith(library + ".")
                            && homes.stream().noneMatch(from.getPackageName()::startsWith)) {
                        wrong.add(from.getName() + " -> " + target);
                    }
                });
            }
        }
        assertThat(wrong).isEmpty();
    }

    /// Code that evaluates a stored expression by itself would run it with the session's role.
    @Test
    void storedCodeRunsThroughOneClass() {
        Map<String, Set<String>> callers = new TreeMap<>();
        for (JavaClass from : classes) {
            for (var access : from.getCodeUnitAccessesFromSelf()) {
                String target = access.getTargetOwner().getSimpleName() + "." + access.getName();
                if (STORED_CODE.containsKey(target)) {
                    callers.computeIfAbsent(target, _ -> new TreeSet<>())
                            .add(from.getName().replaceAll(".*\\.|\\$.*", ""));
                }
            }
        }
        assertThat(callers).containsExactlyInAnyOrderEntriesOf(STORED_CODE);
    }

    @Test
    void theRaftCoreIsPure() {
        Set<String> wrong = new TreeSet<>();
        for (JavaClass from : classes) {
            if (!from.getPackageName().startsWith("io.quorate.raftstore.raft")) {
                continue;
            }
            for (Dependency dependency : from.getDirectDependenciesFromSelf()) {
                String target = dependency.getTargetClass().getBaseComponentType().getName();
                boolean allowed =
                        target.startsWith("io.quorate.raftstore.raft")
                                || target.startsWith("io.quorate.common.check")
                                || target.startsWith("io.quorate.common.bytes")
                                || target.startsWith("java.lang")
                                || target.startsWith("java.util")
                                || target.equals("java.nio.ByteBuffer")
                                || target.startsWith("org.jspecify")
                                || target.indexOf('.') < 0;
                boolean impure =
                        target.startsWith("java.util.concurrent")
                                || target.equals("java.lang.Thread")
                                || target.equals("java.util.Random");
                if (!allowed || impure) {
                    wrong.add(from.getName() + " -> " + target);
                }
            }
        }
        assertThat(wrong).isEmpty();
    }

    @Test
    void timeChanceThreadsAndFilesComeFromTheEnvironment() {
        Set<String> wrong = new TreeSet<>();
        for (JavaClass from : classes) {
            if (MACHINE.stream().anyMatch(from.getPackageName()::startsWith)) {
                continue;
            }
            from.getCodeUnitCallsFromSelf()
                    .forEach(call -> {
                        String owner = call.getTargetOwner().getName();
                        String target = owner + "." + call.getName();
                        if (isMachineCall(owner, call.getName())) {
                            wrong.add(from.getName() + " calls " + target);
                        }
                    });
        }
        assertThat(wrong).isEmpty();
    }

    @Test
    void nothingStaticChanges() {
        Set<String> wrong = new TreeSet<>();
        for (JavaClass type : classes) {
            type.getFields().stream()
                    .filter(field -> field.getModifiers().contains(JavaModifier.STATIC))
                    .filter(field -> !field.getModifiers().contains(JavaModifier.FINAL))
                    .filter(field -> !field.getName().contains("$"))
                    .forEach(field -> wrong.add(field.getFullName()));
            type.getFields().stream()
                    .filter(field -> field.getRawType().isAssignableTo(ThreadLocal.class))
                    .forEach(field -> wrong.add(field.getFullName()));
        }
        assertThat(wrong).isEmpty();
    }

    @Test
    void exceptionClassesAreFew() {
        List<String> own =
                classes.stream()
                        .filter(type -> type.isAssignableTo(Throwable.class))
                        .filter(type -> type.getModifiers().contains(JavaModifier.PUBLIC))
                        .map(JavaClass::getName)
                        .sorted()
                        .toList();
        assertThat(own)
                .containsExactly(
                        "io.quorate.common.check.InvariantBroken",
                        "io.quorate.common.codec.CorruptBytes",
                        "io.quorate.common.error.QuorateException");
    }

    private static boolean isMachineCall(String owner, String method) {
        return switch (owner) {
            case "java.lang.System" ->
                    method.equals("nanoTime") || method.equals("currentTimeMillis");
            case "java.lang.Thread" ->
                    List.of(
                                    "sleep",
                                    "start",
                                    "startVirtualThread",
                                    "ofVirtual",
                                    "ofPlatform",
                                    "<init>")
                            .contains(method);
            case "java.util.concurrent.locks.LockSupport" ->
                    method.equals("parkNanos") || method.equals("parkUntil");
            case "java.lang.Math" -> method.equals("random");
            case "java.util.UUID" -> method.equals("randomUUID");
            case "java.time.Instant",
                    "java.time.LocalDate",
                    "java.time.LocalTime",
                    "java.time.LocalDateTime",
                    "java.time.OffsetDateTime",
                    "java.time.ZonedDateTime" ->
                    method.equals("now");
            case "java.util.concurrent.ThreadLocalRandom",
                    "java.security.SecureRandom",
                    "java.util.Timer",
                    "java.util.concurrent.Executors",
                    "java.util.concurrent.ForkJoinPool",
                    "java.nio.channels.FileChannel",
                    "java.nio.file.Files",
                    "java.io.File",
                    "java.io.FileInputStream",
                    "java.io.FileOutputStream",
                    "java.net.Socket",
                    "java.net.ServerSocket" ->
                    true;
            case "java.util.concurrent.CompletableFuture" ->
                    method.endsWith("Async") || method.equals("orTimeout");
            default -> false;
        };
    }

    private interface OwnDependency {
        void visit(JavaClass from, JavaClass to);
    }

    private static void forEachOwnDependency(OwnDependency visitor) {
        for (JavaClass from : classes) {
            for (Dependency dependency : from.getDirectDependenciesFromSelf()) {
                JavaClass to = dependency.getTargetClass().getBaseComponentType();
                if (to.getPackageName().startsWith(OWN)) {
                    visitor.visit(from, to);
                }
            }
        }
    }

    private static boolean reaches(Map<String, Set<String>> uses, String start) {
        Deque<String> open = new ArrayDeque<>(uses.getOrDefault(start, Set.of()));
        Set<String> seen = new TreeSet<>();
        while (!open.isEmpty()) {
            String next = open.pop();
            if (next.equals(start)) {
                return true;
            }
            if (seen.add(next)) {
                open.addAll(uses.getOrDefault(next, Set.of()));
            }
        }
        return false;
    }
}
