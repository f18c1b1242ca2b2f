/// Deletes a store's history by whole generations.
///
/// A version is garbage once the commit that replaced it is older than its region's `collected`
/// timestamp. It enters the open [generation][io.quorate.region.layout.Generation] when that commit
/// is applied, so a closed generation holds only garbage once all regions have passed its newest
/// commit. [HistoryExpiry] then deletes it in three steps:
///
/// 1. It reads the generation once, and deletes the deletion markers and long values that it names.
///    Reads still see the generation meanwhile, so a deletion keeps hiding the versions below it.
/// 2. It removes the generation from the store's list, which hides all its records at once.
/// 3. It deletes the generation's key range, and the engine deletes the files in that range.
///
/// After a crash step 1 is repeated, which changes nothing. Generations are dropped oldest first,
/// and a key's deletion is written after all the versions that it hides, so it outlives them.
@NullMarked
package io.quorate.region.expiry;

import org.jspecify.annotations.NullMarked;
