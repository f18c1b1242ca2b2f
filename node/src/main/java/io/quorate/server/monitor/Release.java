package io.quorate.server.monitor;

import java.util.Objects;

/// The running build.
public final class Release {
    private Release() {}

    /// From the jar's manifest.
    public static String version() {
        return Objects.requireNonNullElse(
                Release.class.getPackage().getImplementationVersion(), "(unpackaged)");
    }
}
