/// Queries whose joins and groupings are spread over the nodes.
///
/// A part of a plan ([io.quorate.sql.plan.PlanNode.Staged]) is cut into [Stage]s wherever rows have to
/// come together by another key ([StageCutter]). The first stages read tables, each later one joins or
/// groups what earlier ones left. A stage is carried out by several tasks, each on some node: it reads its
/// share, works, and leaves its rows on that node's disk, parted by the hash of the key that the next stage
/// needs ([StageTask], [StageHost]). The gateway hands out the tasks ([StagedQuery]), and at last fetches
/// what the last stage left.
///
/// All tasks of a query read at one timestamp, so a task gives the same rows wherever and whenever it runs.
/// Hence nothing has to be undone when a node is lost: the outputs that were there are made again elsewhere,
/// under the next attempt's number, once somebody asks for them, and whoever read part of one begins anew.
/// Rows leave the gateway only when all are there.
///
/// A node forgets a query when it is told to, or hears nothing of its gateway for a while. Whatever cannot
/// be done in stages after all is done at the gateway, from the beginning.
@NullMarked
package io.quorate.sql.exec.distributed;

import org.jspecify.annotations.NullMarked;
