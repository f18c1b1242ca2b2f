package io.quorate.server.recovery;

import io.quorate.common.env.Env;
import io.quorate.region.api.StorageEngine;
import java.util.function.Supplier;

/// The data directory of a node that is not running.
///
/// @param name of the directory, for messages
/// @param env with that directory as its disk
/// @param engineCopy opens a copy of its engine, which the recovery may change and closes
public record Survivor(String name, Env env, Supplier<StorageEngine> engineCopy) {}
