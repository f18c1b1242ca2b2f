/// The cluster that the bank runs on: local node processes, or an existing cluster.
@NullMarked
package io.quorate.tools.bank.cluster;

import org.jspecify.annotations.NullMarked;
