/// File descriptors: how the limit of a process is divided.
/// `docs/internals/memory.md` lists the shares.
@NullMarked
package io.quorate.common.descriptor;

import org.jspecify.annotations.NullMarked;
