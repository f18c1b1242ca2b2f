/// How a cluster comes into being, once, whatever the order in which its nodes start, fail and come
/// back.
///
/// The danger: a node whose disk is new cannot tell by itself whether the cluster is new as well, or
/// whether it lost a disk. If it were to take part in a group with an empty replica after it had voted
/// or acknowledged entries there, commits could be undone. So an empty replica may vote only on a disk
/// that never held another one, and that has to be known for sure.
///
/// How it is known: the nodes agree, by Paxos, on one [Charter], which lists the nodes of the first
/// groups and **the disks** they have. A disk has a random number, drawn when it is first used, and kept
/// beside the log ([Archive]). Groups are born on the listed disks only; whoever comes with another
/// disk, the first time or again, joins: it takes part in a group once it was made a learner there,
/// filled, and made a voter.
///
/// Why that is enough, case by case:
///
/// - *A node of an old cluster comes with an empty disk.* If any node that it reaches knows the charter,
///   it learns it; its disk is not listed, so it joins. If it reaches none, it waits, unless a majority
///   is blank (below).
/// - *Nodes crash while the cluster is being founded.* What a node promised and agreed to is durable
///   before it is said, and Paxos never decides on two charters, whoever tries, and however often. A
///   node that crashes between the decision and its first vote finds the charter and its disk's number
///   again, and goes on as if nothing had happened: its replicas are what its log says, nothing included.
/// - *A disk is lost while the cluster is being founded.* The charter may list it: then it is a voter
///   that never comes, and its node joins with the new disk. The groups have their majority without it.
/// - *A node never comes.* After [io.quorate.raftstore.Founding]'s patience a majority founds the
///   cluster without it. When it comes it joins.
/// - *The log's directory is lost, and the rest of the data is not.* The disk's number is lost with it.
///   The node refuses to start on the rest.
///
/// What it rests on: any majority that would found the cluster again meets a node that agreed to the
/// charter. That holds as long as fewer than a majority of the disks that agreed are lost. The founder
/// therefore has every node agree that is there, not only a majority. What remains: **until a node has
/// been there for the first time, it counts as one whose disk is lost.** If then another node loses its
/// disk while the remaining ones are down, the two look like a new cluster, to themselves and to
/// anybody: they found one. This, and the loss of most disks at once, are the only ways to two foundings.
/// Nodes of different foundings do not hear each other ([ClusterEnv]), so the old data is neither
/// mixed with the new nor overwritten, and [io.quorate.raftstore.internal.ForeignNodes] reports it.
@NullMarked
package io.quorate.raftstore.founding;

import org.jspecify.annotations.NullMarked;
