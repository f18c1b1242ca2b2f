package io.quorate.sql.session.service;

import io.quorate.common.memory.MemoryClaim;
import io.quorate.sql.exec.spill.FileQuota;
import io.quorate.sql.exec.spill.NodeMemory;
import io.quorate.sql.exec.spill.TemporaryFiles;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.session.setting.Settings;
import io.quorate.sql.session.setting.StatementSettings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Where the statements of a session hold their rows: whatever happens to a statement, what it held goes
/// with the session at the latest.
public final class Workspaces {
    private final NodeMemory memory;
    private final TemporaryFiles files;
    private final Settings settings;
    private final MemoryClaim claim;
    private final Deque<Workspace> open = new ArrayDeque<>();
    private final FileQuota fileQuota = new FileQuota(FileQuota.UNLIMITED);
    private @Nullable Workspace shared;

    public Workspaces(
            NodeMemory memory, TemporaryFiles files, Settings settings, MemoryClaim claim) {
        this.claim = claim;
        this.memory = memory;
        this.files = files;
        this.settings = settings;
    }

    /// A new one, with the quota of this moment. Give it back to [#close].
    public Workspace open() {
        StatementSettings now = settings.forStatements();
        Workspace workspace =
                new Workspace(
                        memory,
                        files,
                        now.workBytes(),
                        fileQuota.withLimit(now.temporaryFileBytesMax()),
                        claim);
        open.add(workspace);
        return workspace;
    }

    public void close(@Nullable Workspace workspace) {
        if (workspace != null) {
            open.removeLastOccurrence(workspace);
            workspace.close();
        }
    }

    /// For what utility statements run, until the next [#endStatements].
    public Workspace shared() {
        Workspace workspace = shared;
        if (workspace == null) {
            workspace = open();
            shared = workspace;
        }
        return workspace;
    }

    public void endStatements() {
        close(shared);
        shared = null;
    }

    public void closeAll() {
        List<Workspace> left = new ArrayList<>(open);
        left.forEach(this::close);
        shared = null;
    }
}
