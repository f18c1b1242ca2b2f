package io.quorate.raftstore;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.raftstore.founding.Archive;
import io.quorate.raftstore.founding.Charter;
import io.quorate.raftstore.founding.ClusterEnv;
import io.quorate.raftstore.founding.Founder;
import io.quorate.raftstore.founding.Question;
import java.util.List;

/// A node's place in its cluster: found, or founded together with the others, before the node opens
/// anything. Why nothing can go wrong with it is said in [io.quorate.raftstore.founding].
///
/// @param env the node's environment from now on, in which it reaches nodes of the same cluster only
/// @param firstVoters with whom the first groups are born, if that is on this node's disk too; empty if
///     it has to join them
public record Founding(Env env, List<NodeId> firstVoters) {
    /// Waits until the cluster is founded. Other nodes are answered from now on.
    ///
    /// @param directory names all nodes, and supplies [Env#clusterVersion]. A node with a replicated
    ///     map knows that its cluster exists, so it never founds one
    /// @param votersMax with how many voters the first groups are born; 0 if this node must not found a cluster
    public static Founding await(Env env, NodeDirectory directory, int votersMax) {
        List<NodeId> nodes = directory.members();
        int voters = directory.map().isReplicated() ? 0 : votersMax;
        Archive archive = new Archive(env, nodes);
        env.network().serve(Question.SERVICE, (_, question) -> archive.answer(question));
        Charter charter = new Founder(env, nodes, voters, archive).find();
        return new Founding(
                ClusterEnv.of(env, charter, () -> directory.map().version()),
                charter.firstVoters(env.node(), archive.disk()));
    }
}
