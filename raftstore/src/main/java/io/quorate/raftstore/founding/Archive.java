package io.quorate.raftstore.founding;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Disk;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.WholeFile;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;

/// Keeps a node's [Notes] in a file of the log's directory, so that a node that lost its log has lost
/// them too. Answers questions; safe for several threads.
public final class Archive {
    private static final String DIRECTORY = "raft";

    /// What a file system may have put into an empty directory.
    private static final String FOUND_BY_FSCK = "lost+found";

    private final Env env;
    private final WholeFile file;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile Notes notes;
    private volatile long saveNanos;

    /// Reads what was noted, or begins. Throws where a part of the node's data is missing.
    ///
    /// @param nodes with whom a log was begun that is older than charters
    public Archive(Env env, List<NodeId> nodes) {
        this.env = env;
        file = fileOn(env.disk());
        try {
            // Says so if the directory is not fit for a node, or in use.
            env.disk().lock(DIRECTORY + "/LOCK").close();
            ByteSlice found = file.read();
            notes = found == null ? begin(nodes) : Codecs.decode(Notes.CODEC, found);
            if (found == null) {
                save(notes);
            }
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /// The id of the charter on the disk of a node that is not running; 0 if it has none.
    public static long charterOn(Disk disk) throws IOException {
        ByteSlice found = fileOn(disk).read();
        Charter charter = found == null ? null : Codecs.decode(Notes.CODEC, found).charter();
        return charter == null ? 0 : charter.id();
    }

    /// The random number of a disk; 0 if it has none, or is older than charters.
    public static long numberOf(Disk disk) throws IOException {
        ByteSlice found = fileOn(disk).read();
        return found == null ? 0 : Codecs.decode(Notes.CODEC, found).disk();
    }

    /// Whether a Raft log was ever opened on the disk.
    public static boolean hasLog(Disk disk) throws IOException {
        return disk.list(DIRECTORY).stream().anyMatch(name -> name.endsWith(".log"));
    }

    /// Makes a disk that of the only first node of a new cluster.
    public static void foundAlone(Disk disk, NodeId node, long charterId) throws IOException {
        Charter charter = new Charter(charterId, new TreeMap<>(Map.of(node, charterId)));
        ByteWriter out = new ByteWriter();
        Notes.CODEC.write(new Notes(charterId, Ballot.NONE, null, charter), out);
        fileOn(disk).replace(out);
    }

    private static WholeFile fileOn(Disk disk) {
        return new WholeFile(disk, DIRECTORY, "founding");
    }

    public Answer answer(Question question) {
        lock.lock();
        try {
            Notes.Reply reply = notes.answer(question);
            if (!reply.notes().equals(notes)) {
                save(reply.notes());
                notes = reply.notes();
            }
            return reply.answer();
        } catch (IOException e) {
            QuorateException failure = failed(e);
            env.halt("nobody knows what the node has promised", failure);
            throw failure;
        } finally {
            lock.unlock();
        }
    }

    /// How long the last write took; 0 before the first.
    long saveNanos() {
        return saveNanos;
    }

    Notes notes() {
        return notes;
    }

    /// The number of this node's disk.
    public long disk() {
        return notes.disk();
    }

    private Notes begin(List<NodeId> nodes) throws IOException {
        if (hasLog(env.disk())) {
            TreeMap<NodeId, Long> voters = new TreeMap<>();
            nodes.forEach(node -> voters.put(node, 0L));
            return new Notes(0, Ballot.NONE, null, new Charter(0, voters));
        }
        List<String> others = new ArrayList<>(env.disk().list(""));
        others.removeAll(List.of(DIRECTORY, FOUND_BY_FSCK));
        if (!others.isEmpty()) {
            throw new QuorateException(
                            ErrorCode.DATA_CORRUPTED,
                            "the data directory of %s has %s but no log"
                                    .formatted(env.node(), String.join(", ", others)))
                    .withHint(
                            "What is left cannot be used without the log. Start the node with an"
                                    + " empty directory: the others will fill it.");
        }
        return Notes.blank(env.random().nextLong());
    }

    private void save(Notes toSave) throws IOException {
        ByteWriter out = new ByteWriter();
        Notes.CODEC.write(toSave, out);
        long beganNanos = env.clock().nanos();
        file.replace(out);
        saveNanos = env.clock().nanos() - beganNanos;
    }

    private QuorateException failed(IOException cause) {
        return new QuorateException(
                        ErrorCode.IO_ERROR,
                        "cannot keep notes of the cluster on %s: %s"
                                .formatted(env.node(), cause.getMessage()),
                        cause)
                .withHint(
                        "A node needs a data directory of its own that it can write to and no other"
                                + " process uses.");
    }
}
