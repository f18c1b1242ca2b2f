/// The systemd unit, the Kubernetes manifests and the containers of the Compose file.
@NullMarked
package io.quorate.tests.cluster.deploy;

import org.jspecify.annotations.NullMarked;
