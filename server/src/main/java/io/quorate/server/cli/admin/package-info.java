/// The commands that inspect a running cluster, and drain or remove its nodes.
@NullMarked
package io.quorate.server.cli.admin;

import org.jspecify.annotations.NullMarked;
