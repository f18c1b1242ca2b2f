/// The AOT training run: a throwaway cluster under a typical load, from which the JVM records classes and method profiles.
@NullMarked
package io.quorate.server.training;

import org.jspecify.annotations.NullMarked;
