/// Where to split a region: by size ([RegionSize]), by load ([RegionLoad]), or ahead of a bulk load ([PreSplitter]).
@NullMarked
package io.quorate.region.split;

import org.jspecify.annotations.NullMarked;
