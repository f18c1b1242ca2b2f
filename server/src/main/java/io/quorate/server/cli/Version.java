package io.quorate.server.cli;

import io.quorate.server.monitor.Release;
import picocli.CommandLine.IVersionProvider;

/// What `quorate --version` says.
final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
        return new String[] {"Quorate " + Release.version()};
    }
}
