/// The key-value service of a region: requests in, replies out, all of them records.
///
/// A request names the region and the epoch it was routed by. The reply is either a [RegionError],
/// which is about routing and never reaches a transaction (the client retries), or an answer to the
/// request, in which a [KeyError] tells what stood in the way of a key. ARCHITECTURE.md
/// describes the protocol under "Transactions". Each request says what happens when it is sent twice.
@NullMarked
package io.quorate.region.api;

import org.jspecify.annotations.NullMarked;
