/// The command line: [QuorateCommand] and its subcommands.
@NullMarked
package io.quorate.server.cli;

import org.jspecify.annotations.NullMarked;
