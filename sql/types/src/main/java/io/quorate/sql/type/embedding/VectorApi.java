package io.quorate.sql.type.embedding;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.lang.module.ModuleFinder;
import org.slf4j.LoggerFactory;

/// Makes the JDK's Vector API available where the JVM's options allow it.
///
/// The API is an incubator module. With `--add-modules` for it, every command would print a warning, and the AOT cache would hold no
/// linked classes. The launcher therefore exports the JDK's module loader instead, and the first distance loads the module.
final class VectorApi {
    private static final String MODULE = "jdk.incubator.vector";
    private static final String LOADER_PACKAGE = "jdk.internal.module";

    private VectorApi() {}

    /// Returns whether the API is present now, and will be compiled to vector instructions.
    static boolean load() {
        Module own = VectorApi.class.getModule();
        if (ModuleLayer.boot().findModule(MODULE).filter(own::canRead).isPresent()) {
            return hasOptimizingCompiler();
        }
        if (!Object.class.getModule().isExported(LOADER_PACKAGE, own)
                || ModuleFinder.ofSystem().find(MODULE).isEmpty()
                || !hasOptimizingCompiler()) {
            return false;
        }
        try {
            Class.forName(LOADER_PACKAGE + ".Modules")
                    .getMethod("loadModule", String.class)
                    .invoke(null, MODULE);
            return true;
        } catch (ReflectiveOperationException changed) {
            LoggerFactory.getLogger(VectorApi.class)
                    .warn("distances use no vector instructions", changed);
            return false;
        }
    }

    /// Without that compiler, the API is many times slower than plain loops.
    private static boolean hasOptimizingCompiler() {
        return System.getProperty("java.vm.name", "").endsWith("Server VM")
                && ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                        .getVMOption("TieredStopAtLevel")
                        .getValue()
                        .equals("4");
    }
}
